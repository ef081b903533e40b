SELECT pg_catalog.set_config('search_path', '', false);
CREATE SCHEMA starling;
CREATE FUNCTION starling.add_member(channel text, member text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $_$
	DECLARE
		who CONSTANT text COLLATE "C" := member;
		began CONSTANT timestamptz := clock_timestamp();
		total bigint;
		valid bigint;
		latest bigint;
		counted boolean;
	BEGIN
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
		INSERT INTO starling.memberships (channel, member) VALUES ($1, $2) ON CONFLICT DO NOTHING;
		IF NOT FOUND THEN
			INSERT INTO starling.membership_log (channel, member, kind, at) VALUES ($1, $2, 'add', began);
			RETURN false;
		END IF;
		FOR attempt IN 1..2 LOOP
			SELECT rooms + n, valid_to, n INTO total, valid, latest FROM (
				SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (
					SELECT rooms, valid_to FROM starling.membership_counts c WHERE c.member = who ORDER BY id DESC LIMIT 100
				) newest
			) numbered WHERE rooms IS NOT NULL LIMIT 1;
			counted := total IS NULL OR total > valid;
			IF counted THEN
				SELECT count(*) INTO total FROM starling.memberships m WHERE m.member = who;
				valid := least(2 * total, (total + 5000) / 2 + 20, 5000);
			END IF;
			EXIT WHEN total <= 4900 OR attempt = 2;
			PERFORM pg_advisory_xact_lock(hashtextextended(who, 7236832785617907811));
		END LOOP;
		IF total > 5000 THEN
			RAISE program_limit_exceeded USING
				MESSAGE = format('member %s has reached the limit of 5000 memberships: remove one first', to_json(who));
		END IF;
		IF counted AND (latest IS NOT NULL OR total >= 100) OR latest >= 8 THEN
			DELETE FROM starling.membership_counts WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM starling.membership_counts WHERE ctid = ANY (ARRAY(
					SELECT ctid FROM starling.membership_counts c WHERE c.member = who ORDER BY id DESC LIMIT latest
				)) FOR UPDATE SKIP LOCKED
			));
			INSERT INTO starling.membership_counts (member, rooms, valid_to) SELECT who, total, valid WHERE total >= 100;
		ELSIF NOT counted THEN
			INSERT INTO starling.membership_counts (member) VALUES (who);
		END IF;
		INSERT INTO starling.membership_changes (added, id, channel, member) VALUES (true, starling.next_change(), $1, $2);
		RETURN true;
	END $_$;
CREATE FUNCTION starling.await_shorter_keep() RETURNS trigger
    LANGUAGE plpgsql
    AS $$ BEGIN RETURN NEW; END $$;
CREATE FUNCTION starling.check_name(kind text, name text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
	BEGIN
		IF coalesce(octet_length(name), 0) = 0 THEN
			RAISE invalid_parameter_value USING MESSAGE = kind || ' is empty';
		ELSIF octet_length(name) > 200 THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('%s has %s bytes, over the limit of 200', kind, octet_length(name));
		ELSIF name COLLATE "C" ~ E'[\\u0001-\\u001F\\u007F-\\u009F]' THEN
			RAISE invalid_parameter_value USING MESSAGE = kind || ' has a control character';
		END IF;
	END $$;
CREATE FUNCTION starling.next_change() RETURNS uuid
    LANGUAGE sql
    AS $$
		SELECT (lpad(to_hex(pg_current_xact_id()::text::bigint), 16, '0') || right(gen_random_uuid()::text, 17))::uuid
	$$;
CREATE FUNCTION starling.note_old_messages() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
		BEGIN
			IF TG_OP = 'UPDATE' THEN
				INSERT INTO starling.expiry (since, until) VALUES ('-infinity', now());
			ELSE
				INSERT INTO starling.expiry (since, until) SELECT min(at), max(at) FROM added
				WHERE at < now() - interval '30 minutes' GROUP BY at::date;
			END IF;
			RETURN NULL;
		END $$;
CREATE FUNCTION starling.publish(channel text, type text, payload anyelement, sender text DEFAULT NULL::text) RETURNS text
    LANGUAGE sql
    AS $_$SELECT starling.publish($1, $2, to_json($3)::text, $4)$_$;
CREATE FUNCTION starling.publish(channel text, type text, payload text, sender text DEFAULT NULL::text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$BEGIN RETURN starling.publish($1, $2, $3, $4, NULL::text, NULL); END$_$;
CREATE FUNCTION starling.publish(channel text, type text, payload anycompatible, sender text, info anyelement, about text DEFAULT NULL::text) RETURNS text
    LANGUAGE sql
    AS $_$SELECT starling.publish($1, $2, $3, $4, to_json($5)::text, $6)$_$;
CREATE FUNCTION starling.publish(channel text, type text, payload anyelement, sender text, info text, about text DEFAULT NULL::text) RETURNS text
    LANGUAGE sql
    AS $_$SELECT starling.publish($1, $2, to_json($3)::text, $4, $5, $6)$_$;
CREATE FUNCTION starling.publish(channel text, type text, payload text, sender text, info text, about text DEFAULT NULL::text) RETURNS text
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
	DECLARE
		names CONSTANT text[] COLLATE "C" := ARRAY[channel, type, coalesce(sender, '-'), coalesce(about, '-')];
		kinds CONSTANT text[] := ARRAY['channel', 'event type', 'sender', 'about'];
		limits CONSTANT int[] := ARRAY[200, 200, 200, 128];
		size CONSTANT bigint := octet_length(payload);
		most bigint;
		brackets text;
		levels bigint;
		profile json;
		new_mid text;
	BEGIN
		FOR i IN 1..4 LOOP
			IF coalesce(names[i], '') = '' THEN
				RAISE invalid_parameter_value USING MESSAGE = kinds[i] || ' is empty';
			ELSIF octet_length(names[i]) > limits[i] THEN
				RAISE invalid_parameter_value USING
					MESSAGE = format('%s has %s bytes, over the limit of %s', kinds[i], octet_length(names[i]), limits[i]);
			ELSIF names[i] ~ E'[\\u0001-\\u001F\\u007F-\\u009F]' THEN
				RAISE invalid_parameter_value USING MESSAGE = kinds[i] || ' has a control character';
			END IF;
		END LOOP;
		IF names[2] IN ('join', 'leave', 'publish', 'typing', 'presence', 'ping', 'pong', 'welcome', 'reply', 'error',
			'reconnect', 'gap', 'auth') OR starts_with(names[2], 'presence:') OR starts_with(names[2], 'starling:')
		THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('event type %s is reserved: choose another', to_json(type));
		END IF;
		SELECT message_bytes INTO most FROM starling.format;
		IF size > most THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('payload has %s bytes, over the limit of %s (spec.capacity.messageBytes)', size, most);
		END IF;
		-- PostgreSQL accepts more levels than gateways. Most payloads have too few brackets for that.
		IF size > 20000 AND size - octet_length(translate(payload, '[{', '')) > 10000 THEN
			brackets := regexp_replace(payload COLLATE "C", E'"(?:[^"\\\\]|\\\\.)*"|[^][{}"]+', '', 'g');
			SELECT max(depth) INTO levels FROM (
				SELECT sum(CASE WHEN c IN ('[', '{') THEN 1 ELSE -1 END) OVER (ORDER BY n) AS depth
				FROM unnest(string_to_array(brackets, NULL)) WITH ORDINALITY AS b (c, n)
			) AS depths;
			IF levels > 10000 THEN
				RAISE invalid_parameter_value USING
					MESSAGE = format('payload is nested %s levels deep: must be at most 10000', levels);
			END IF;
		END IF;
		IF octet_length(info) > 1024 THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('info has %s bytes, over the limit of 1024', octet_length(info));
		ELSIF json_typeof(info::json) <> 'null' AND info <> '[]' THEN -- PHP's empty object
			profile := info::json;
			IF json_typeof(profile) <> 'object' THEN
				RAISE invalid_parameter_value USING MESSAGE = 'info must be a JSON object';
			ELSIF sender IS NULL THEN
				RAISE invalid_parameter_value USING MESSAGE = 'info needs a sender';
			END IF;
		END IF;
		WHILE new_mid IS NULL LOOP
			INSERT INTO starling.outbox (channel, type, sender, payload, info, about)
			VALUES (names[1], names[2], publish.sender, coalesce(publish.payload, 'null')::json, profile, publish.about)
			ON CONFLICT DO NOTHING RETURNING mid INTO new_mid;
		END LOOP;
		RETURN new_mid;
	END $$;
CREATE FUNCTION starling.remove_member(channel text, member text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    AS $_$
	DECLARE
		existed boolean;
	BEGIN
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
		FOR attempt IN 1..2 LOOP
			DELETE FROM starling.memberships m WHERE m.channel = $1 COLLATE "C" AND m.member = $2 COLLATE "C";
			existed := FOUND;
			EXIT WHEN existed OR attempt = 2;
			BEGIN
				PERFORM pg_advisory_xact_lock_shared(hashtextextended($1 COLLATE "C", hashtextextended($2 COLLATE "C", 7236832785617907812)));
				IF current_setting('transaction_isolation') IN ('repeatable read', 'serializable') THEN
					INSERT INTO starling.memberships (channel, member) VALUES ($1, $2) ON CONFLICT DO NOTHING;
				END IF;
				RAISE no_data_found;
			EXCEPTION WHEN no_data_found OR integrity_constraint_violation OR raise_exception THEN
			END;
		END LOOP;
		INSERT INTO starling.membership_log (channel, member, kind) VALUES ($1, $2, 'remove');
		INSERT INTO starling.removals SELECT hash, clock_timestamp() FROM (SELECT sha256(convert_to(concat_ws(chr(10), 'membership', c.channel, c.member), 'UTF8')) AS hash FROM (SELECT $1 AS channel, $2 AS member) c) removed
		WHERE NOT EXISTS (SELECT FROM starling.removals r WHERE r.hash = removed.hash) ON CONFLICT DO NOTHING;
		INSERT INTO starling.membership_changes (added, id, channel, member)
		SELECT false, starling.next_change(), $1, $2 WHERE existed;
		RETURN existed;
	END $_$;
CREATE FUNCTION starling.set_block(channel text, member text, blocked boolean, name text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $_$
	DECLARE
		who CONSTANT text COLLATE "C" := member;
		whom CONSTANT text COLLATE "C" := substr(channel, 2);
		changed boolean;
	BEGIN
		PERFORM pg_advisory_xact_lock(hashtextextended(who, 7236832785617907821));
		IF blocked THEN
			INSERT INTO starling.blocks (member, other, name) VALUES (who, whom, $4) ON CONFLICT DO NOTHING;
		ELSE
			DELETE FROM starling.blocks b WHERE b.member = who AND b.other = whom;
		END IF;
		changed := FOUND;
		IF changed AND NOT blocked THEN
			INSERT INTO starling.removals SELECT hash, clock_timestamp() FROM (SELECT sha256(convert_to(concat_ws(chr(10), 'block', c.channel, c.member), 'UTF8')) AS hash FROM (SELECT $1 AS channel, $2 AS member) c) removed
		WHERE NOT EXISTS (SELECT FROM starling.removals r WHERE r.hash = removed.hash) ON CONFLICT DO NOTHING;
		ELSIF changed AND (SELECT count(*) FROM starling.blocks b WHERE b.member = who) > 1000 THEN
			RAISE program_limit_exceeded;
		END IF;
		INSERT INTO starling.membership_log (channel, member, kind) VALUES ($1, $2, 'block');
		INSERT INTO starling.membership_changes (added, private, id, channel, member)
		SELECT NOT blocked, true, starling.next_change(), $1, $2 WHERE changed;
		RETURN changed;
	END $_$;
CREATE FUNCTION starling.set_member(channel text, member text, role text DEFAULT NULL::text, data anycompatible DEFAULT NULL::text, muted boolean DEFAULT NULL::boolean, caught_up boolean DEFAULT NULL::boolean) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $_$
	DECLARE
		new_role text COLLATE "C" := role;
		new_data text COLLATE "C";
		is_new boolean;
		was record;
	BEGIN
		IF new_role !~ '^[A-Za-z0-9_-]{1,64}$' THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('role is %s: must be 1 to 64 letters, digits, - or _', to_json(left(role, 80)));
		ELSIF pg_typeof(data) <> ALL ('{text,varchar,json,jsonb}'::regtype[]) THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('data has the type %s: must be json, jsonb, or text with JSON', pg_typeof(data));
		END IF;
		new_data := data::text;
		IF octet_length(new_data) > 2048 THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('data has %s bytes, over the limit of 2048', octet_length(new_data));
		END IF;
		FOR attempt IN 1..100 LOOP -- another transaction may remove the member between these statements
			is_new := starling.add_member($1, $2);
			SELECT s.role, s.data::text, s.muted INTO was FROM starling.memberships s
			WHERE s.channel = $1 COLLATE "C" AND s.member = $2 COLLATE "C" FOR NO KEY UPDATE;
			EXIT WHEN FOUND;
		END LOOP;
		new_role := coalesce(new_role, was.role);
		new_data := CASE WHEN json_typeof(new_data::json) = 'null' THEN NULL ELSE coalesce(new_data, was.data) END;
		muted := coalesce(muted, was.muted);
		IF NOT is_new AND $3 IS NOT NULL THEN
			INSERT INTO starling.membership_log (channel, member, kind) VALUES ($1, $2, 'role');
		END IF;
		caught_up := is_new AND caught_up IS true;
		IF (new_role, new_data, muted) IS NOT DISTINCT FROM (was.role, was.data, was.muted) AND NOT caught_up THEN
			RETURN is_new;
		END IF;
		UPDATE starling.memberships s SET role = new_role, data = new_data::json, muted = $5,
			caught_up = CASE WHEN $6 THEN (SELECT m.at FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel])
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number DESC LIMIT 1) ELSE s.caught_up END
		WHERE s.channel = $1 COLLATE "C" AND s.member = $2 COLLATE "C";
		IF NOT is_new THEN
			INSERT INTO starling.membership_changes (added, private, id, channel, member)
			VALUES (new_role = was.role, new_role = was.role, starling.next_change(), $1, $2);
		END IF;
		RETURN true;
	END $_$;
CREATE FUNCTION starling.set_room(channel text, data anycompatible) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    AS $_$
	#variable_conflict use_column
	DECLARE
		new_data text COLLATE "C";
	BEGIN
		PERFORM starling.check_name('channel', $1);
		IF pg_typeof($2) <> ALL ('{text,varchar,json,jsonb}'::regtype[]) THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('data has the type %s: must be json, jsonb, or text with JSON', pg_typeof($2));
		END IF;
		new_data := $2::text;
		IF octet_length(new_data) > 2048 THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('data has %s bytes, over the limit of 2048', octet_length(new_data));
		END IF;
		IF json_typeof(new_data::json) <> 'null' THEN
			INSERT INTO starling.room_data AS r VALUES ($1, new_data::json)
			ON CONFLICT (channel) DO UPDATE SET data = excluded.data WHERE r.data::text <> new_data;
		ELSE
			INSERT INTO starling.removals SELECT hash, clock_timestamp() FROM (SELECT sha256(convert_to(concat_ws(chr(10), 'data', c.channel), 'UTF8')) AS hash FROM (SELECT $1 AS channel, $2 AS member) c) removed
		WHERE NOT EXISTS (SELECT FROM starling.removals r WHERE r.hash = removed.hash) ON CONFLICT DO NOTHING;
			DELETE FROM starling.room_data r WHERE r.channel = $1 COLLATE "C";
		END IF;
		IF NOT FOUND THEN
			RETURN false;
		END IF;
		INSERT INTO starling.membership_changes (added, private, id, channel, member)
		VALUES (true, true, starling.next_change(), $1, '');
		RETURN true;
	END $_$;
CREATE FUNCTION starling.update_member(channel text, member text, role text DEFAULT NULL::text, data anycompatible DEFAULT NULL::text, muted boolean DEFAULT NULL::boolean, if_role text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $_$
	DECLARE
		new_role text COLLATE "C" := role;
		new_data text COLLATE "C";
		is_new boolean;
		was record;
	BEGIN
		IF new_role !~ '^[A-Za-z0-9_-]{1,64}$' THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('role is %s: must be 1 to 64 letters, digits, - or _', to_json(left(role, 80)));
		ELSIF pg_typeof(data) <> ALL ('{text,varchar,json,jsonb}'::regtype[]) THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('data has the type %s: must be json, jsonb, or text with JSON', pg_typeof(data));
		END IF;
		new_data := data::text;
		IF octet_length(new_data) > 2048 THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('data has %s bytes, over the limit of 2048', octet_length(new_data));
		END IF;
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
			SELECT s.role, s.data::text, s.muted INTO was FROM starling.memberships s
			WHERE s.channel = $1 COLLATE "C" AND s.member = $2 COLLATE "C" FOR NO KEY UPDATE;
		IF NOT FOUND THEN
			RETURN NULL;
		END IF;
		new_role := coalesce(new_role, was.role);
		new_data := CASE WHEN json_typeof(new_data::json) = 'null' THEN NULL ELSE coalesce(new_data, was.data) END;
		muted := coalesce(muted, was.muted);
		IF (was.role <> if_role COLLATE "C") IS NOT true AND $3 IS NOT NULL THEN
			INSERT INTO starling.membership_log (channel, member, kind) VALUES ($1, $2, 'role');
		END IF;
		IF was.role <> if_role COLLATE "C"
			OR (new_role, new_data, muted) IS NOT DISTINCT FROM (was.role, was.data, was.muted)
		THEN
			RETURN false;
		END IF;
		UPDATE starling.memberships s SET role = new_role, data = new_data::json, muted = $5
		WHERE s.channel = $1 COLLATE "C" AND s.member = $2 COLLATE "C";
			INSERT INTO starling.membership_changes (added, private, id, channel, member)
			VALUES (new_role = was.role, new_role = was.role, starling.next_change(), $1, $2);
		RETURN true;
	END $_$;
CREATE FUNCTION starling.words(payload json) RETURNS tsvector
    LANGUAGE plpgsql IMMUTABLE STRICT COST 1000
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
		DECLARE
			source text; whole tsvector := ''; parts tsvector;
		BEGIN
			source := regexp_replace(replace(payload::text, E'\\\\', ' '), E'\\\\u(0000|[dD][89a-fA-F]..)', ' ', 'g');
			whole := to_tsvector('simple', source::json);
			source := translate(regexp_replace(source, E'\\\\(?:/|u00(?:26|2[dDeEfF]|3[cCeE]|40))', ' ', 'g'),
				'/<>@&~', '      ');
			source := regexp_replace(source, '([^0-9])[.]|[.]([^0-9])|([^0-9][eE]|[^eE])-', E'\\1\\3 \\2', 'g');
			parts := to_tsvector('simple', source::json);
			IF length(ts_delete(parts, tsvector_to_array(whole))) = 0 THEN
				RETURN whole;
			END IF;
			RETURN ts_delete(whole || 'GAP:1'::tsvector || parts, 'GAP');
		EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
			RETURN whole;
		END $$;
COMMENT ON FUNCTION starling.words(payload json) IS 'The words in the strings of a payload, for full text search';
CREATE TABLE starling.blocks (
    member text NOT NULL COLLATE pg_catalog."C",
    other text NOT NULL COLLATE pg_catalog."C",
    since timestamp(3) with time zone DEFAULT date_trunc('milliseconds'::text, clock_timestamp()) NOT NULL,
    name text DEFAULT ''::text NOT NULL
);
COMMENT ON TABLE starling.blocks IS 'Each member has blocked the other. Only gateways may change it';
CREATE TABLE starling.changes (
    mid text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL,
    member text COLLATE pg_catalog."C"
);
COMMENT ON TABLE starling.changes IS 'Recent edits and deletions';
CREATE TABLE starling.copies (
    mid text NOT NULL COLLATE pg_catalog."C",
    original text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL
);
COMMENT ON TABLE starling.copies IS 'Second ids of messages that two gateways have accepted';
CREATE TABLE starling.devices (
    hash bytea NOT NULL,
    id text NOT NULL COLLATE pg_catalog."C",
    member text NOT NULL COLLATE pg_catalog."C",
    owner bytea NOT NULL,
    queue text NOT NULL COLLATE pg_catalog."C",
    address text NOT NULL,
    keys bytea,
    issued timestamp(3) with time zone NOT NULL,
    registered timestamp(3) with time zone NOT NULL,
    reader bytea DEFAULT '\x7b7d'::bytea NOT NULL
);
COMMENT ON TABLE starling.devices IS 'Where members get push notifications. address and keys are secrets';
CREATE TABLE starling.erasures (
    hash bytea NOT NULL,
    at timestamp(3) with time zone NOT NULL
);
COMMENT ON TABLE starling.erasures IS 'Hashes of the members whose messages were deleted recently';
CREATE TABLE starling.expiry (
    keep bigint DEFAULT 0 NOT NULL,
    since timestamp with time zone NOT NULL,
    until timestamp with time zone,
    rules text,
    id uuid DEFAULT gen_random_uuid() NOT NULL
);
COMMENT ON TABLE starling.expiry IS 'Times in which gateways have yet to look for old messages';
CREATE TABLE starling.file_parts (
    id text NOT NULL COLLATE pg_catalog."C",
    n integer NOT NULL,
    bytes bytea NOT NULL
);
ALTER TABLE ONLY starling.file_parts ALTER COLUMN bytes SET STORAGE EXTERNAL;
COMMENT ON TABLE starling.file_parts IS 'Bytes of the files that are not in a bucket';
CREATE TABLE starling.file_state (
    key bytea NOT NULL,
    used bigint NOT NULL,
    one boolean DEFAULT true NOT NULL,
    CONSTRAINT file_state_one_check CHECK (one)
);
COMMENT ON TABLE starling.file_state IS 'Secret key for the addresses of files, and their size in this database';
CREATE TABLE starling.file_uses (
    mid text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    dropped timestamp(3) with time zone
);
COMMENT ON TABLE starling.file_uses IS 'Messages that may list a file';
CREATE TABLE starling.files (
    id text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C",
    uploader text COLLATE pg_catalog."C",
    name text NOT NULL,
    size bigint NOT NULL,
    type text,
    created timestamp(3) with time zone DEFAULT now() NOT NULL,
    in_bucket boolean NOT NULL,
    attempt integer DEFAULT 0 NOT NULL,
    is_gone boolean DEFAULT false NOT NULL,
    due timestamp(3) with time zone
);
COMMENT ON TABLE starling.files IS 'Files that members and backends have uploaded';
CREATE TABLE starling.format (
    version bigint NOT NULL,
    needs bigint NOT NULL,
    cluster text NOT NULL,
    one boolean DEFAULT true NOT NULL,
    message_bytes bigint DEFAULT 65536 NOT NULL,
    CONSTRAINT format_one_check CHECK (one)
);
COMMENT ON TABLE starling.format IS 'Format 24';
CREATE TABLE starling.gaps (
    since timestamp(3) with time zone NOT NULL,
    until timestamp(3) with time zone NOT NULL
);
COMMENT ON TABLE starling.gaps IS 'Times in which messages may be missing';
CREATE TABLE starling.imported_rooms (
    id text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C"
);
COMMENT ON TABLE starling.imported_rooms IS 'The channel for the hash of each id that a room had at its source';
CREATE TABLE starling.imported_titles (
    member text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C"
);
COMMENT ON TABLE starling.imported_titles IS 'Rooms that an import has named after a member';
CREATE TABLE starling.imports (
    channel text NOT NULL COLLATE pg_catalog."C",
    until timestamp(3) with time zone NOT NULL,
    at timestamp with time zone NOT NULL
);
COMMENT ON TABLE starling.imports IS 'Rooms that have imported messages';
CREATE TABLE starling.keys (
    hash bytea NOT NULL,
    mid text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL
);
COMMENT ON TABLE starling.keys IS 'Hashes of the idempotency keys of recent messages';
CREATE TABLE starling.membership_changes (
    added boolean NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    channel text NOT NULL COLLATE pg_catalog."C",
    member text NOT NULL COLLATE pg_catalog."C",
    private boolean DEFAULT false NOT NULL
);
COMMENT ON TABLE starling.membership_changes IS 'Memberships that gateways are about to check again';
CREATE TABLE starling.membership_counts (
    member text NOT NULL COLLATE pg_catalog."C",
    id bigint NOT NULL,
    rooms bigint,
    valid_to bigint
);
COMMENT ON TABLE starling.membership_counts IS 'Estimates of how many rooms the members of many have';
ALTER TABLE starling.membership_counts ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME starling.membership_counts_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE starling.membership_log (
    at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    channel text NOT NULL COLLATE pg_catalog."C",
    member text NOT NULL COLLATE pg_catalog."C",
    kind text NOT NULL COLLATE pg_catalog."C"
);
COMMENT ON TABLE starling.membership_log IS 'Calls of the last hour, so that gateways can repair a failover';
CREATE TABLE starling.membership_progress (
    changes bigint DEFAULT 0 NOT NULL,
    notices timestamp(3) with time zone,
    one boolean DEFAULT true NOT NULL,
    CONSTRAINT membership_progress_one_check CHECK (one)
);
COMMENT ON TABLE starling.membership_progress IS 'How far gateways have handled changes and unread notices';
CREATE TABLE starling.memberships (
    channel text NOT NULL COLLATE pg_catalog."C",
    member text NOT NULL COLLATE pg_catalog."C",
    since timestamp(3) with time zone DEFAULT date_trunc('milliseconds'::text, clock_timestamp()) NOT NULL,
    role text DEFAULT 'member'::text NOT NULL COLLATE pg_catalog."C",
    data json,
    muted boolean DEFAULT false NOT NULL,
    hidden timestamp(3) with time zone,
    caught_up timestamp(3) with time zone,
    hidden_until timestamp(3) with time zone,
    marked_unread_at text COLLATE pg_catalog."C",
    counts_imports boolean DEFAULT false NOT NULL,
    imported_past boolean DEFAULT false NOT NULL,
    imported_since boolean DEFAULT false NOT NULL
);
COMMENT ON TABLE starling.memberships IS 'Members of channels. Change it only with the functions';
COMMENT ON COLUMN starling.memberships.hidden IS 'The inbox leaves the channel out until it has a later message';
COMMENT ON COLUMN starling.memberships.caught_up IS 'Messages up to this time do not count as unread';
COMMENT ON COLUMN starling.memberships.hidden_until IS 'The member may not see messages up to this time';
COMMENT ON COLUMN starling.memberships.marked_unread_at IS 'Marked as unread while reads.mid has this value';
COMMENT ON COLUMN starling.memberships.counts_imports IS 'Imported messages can be unread';
COMMENT ON COLUMN starling.memberships.imported_past IS 'An import has set hidden_until';
COMMENT ON COLUMN starling.memberships.imported_since IS 'An import has set since';
CREATE TABLE starling.mentions (
    mid text NOT NULL COLLATE pg_catalog."C",
    member text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C",
    since timestamp(3) with time zone NOT NULL,
    about text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL,
    is_direct boolean NOT NULL,
    is_read boolean NOT NULL
);
COMMENT ON TABLE starling.mentions IS 'Messages that may name a member. Only gateways can tell which rows count';
CREATE TABLE starling.messages (
    mid text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL,
    type text NOT NULL,
    sender text COLLATE pg_catalog."C",
    info json,
    payload json,
    rev bigint NOT NULL,
    extra bytea,
    about text COLLATE pg_catalog."C"
);
COMMENT ON TABLE starling.messages IS 'Messages of channels that are kept';
COMMENT ON COLUMN starling.messages.mid IS 'Message id';
COMMENT ON COLUMN starling.messages.at IS 'When the message was accepted';
COMMENT ON COLUMN starling.messages.sender IS 'Member id of the publisher';
COMMENT ON COLUMN starling.messages.info IS 'Name and picture of the publisher';
COMMENT ON COLUMN starling.messages.payload IS 'NULL if the message was deleted';
COMMENT ON COLUMN starling.messages.about IS 'Id of the message that this reaction or reply belongs to';
CREATE TABLE starling.notice_consumers (
    queue text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL,
    until timestamp(3) with time zone
);
COMMENT ON TABLE starling.notice_consumers IS 'How far gateways have looked for unread messages, for each consumer';
CREATE TABLE starling.notice_queues (
    queue text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C",
    member text NOT NULL COLLATE pg_catalog."C",
    device text NOT NULL COLLATE pg_catalog."C",
    after timestamp(3) with time zone NOT NULL,
    until timestamp(3) with time zone NOT NULL,
    due timestamp(3) with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    attempts integer DEFAULT 0 NOT NULL
);
COMMENT ON TABLE starling.notice_queues IS 'Pushes, and notices for further webhooks, that are about to be sent';
CREATE TABLE starling.notices (
    channel text NOT NULL COLLATE pg_catalog."C",
    member text NOT NULL COLLATE pg_catalog."C",
    after timestamp(3) with time zone NOT NULL,
    until timestamp(3) with time zone NOT NULL,
    due timestamp(3) with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    attempts integer DEFAULT 0 NOT NULL
);
COMMENT ON TABLE starling.notices IS 'Notices about unread messages that gateways are about to send';
CREATE TABLE starling.openings (
    mid text NOT NULL COLLATE pg_catalog."C"
);
COMMENT ON TABLE starling.openings IS 'Messages that may still be open';
CREATE TABLE starling.outbox (
    xid xid8 DEFAULT pg_current_xact_id() NOT NULL,
    id bigint NOT NULL,
    mid uuid DEFAULT gen_random_uuid() NOT NULL,
    channel text NOT NULL,
    type text NOT NULL,
    sender text,
    payload json NOT NULL,
    info json,
    about text
);
COMMENT ON TABLE starling.outbox IS 'Messages that gateways are about to publish';
ALTER TABLE starling.outbox ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME starling.outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE starling.owner (
    namespace text NOT NULL,
    one boolean DEFAULT true NOT NULL,
    CONSTRAINT owner_one_check CHECK (one)
);
COMMENT ON TABLE starling.owner IS 'Namespace of the cluster in format.cluster';
CREATE TABLE starling.progress (
    n bigint NOT NULL,
    token uuid NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    clean boolean NOT NULL,
    logs bytea
);
ALTER TABLE starling.progress ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME starling.progress_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE starling.reads (
    member text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C",
    mid text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL
);
COMMENT ON TABLE starling.reads IS 'How far members have read channels';
COMMENT ON COLUMN starling.reads.mid IS 'The last message that the member has read';
CREATE TABLE starling.removals (
    hash bytea NOT NULL,
    at timestamp with time zone NOT NULL
);
COMMENT ON TABLE starling.removals IS 'Hashes of what was removed, so that imports do not bring it back';
CREATE TABLE starling.renewals (
    hash bytea NOT NULL,
    valid_from timestamp(3) with time zone NOT NULL
);
COMMENT ON TABLE starling.renewals IS 'Members whose earlier tokens are refused, by a hash of their id';
CREATE TABLE starling.report_reasons (
    reporter text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C",
    mid text NOT NULL COLLATE pg_catalog."C",
    rev bigint NOT NULL,
    report text NOT NULL COLLATE pg_catalog."C",
    reason text NOT NULL,
    created timestamp(3) with time zone DEFAULT now() NOT NULL,
    is_sent boolean NOT NULL
);
COMMENT ON TABLE starling.report_reasons IS 'Who has reported them, and why';
CREATE TABLE starling.reports (
    id text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C",
    mid text NOT NULL COLLATE pg_catalog."C",
    rev bigint NOT NULL,
    at timestamp(3) with time zone NOT NULL,
    type text NOT NULL,
    sender text NOT NULL COLLATE pg_catalog."C",
    info text NOT NULL,
    about text NOT NULL COLLATE pg_catalog."C",
    payload text NOT NULL,
    size integer NOT NULL,
    reporters integer DEFAULT 1 NOT NULL,
    created timestamp(3) with time zone DEFAULT now() NOT NULL,
    expires timestamp(3) with time zone NOT NULL,
    is_open boolean DEFAULT true NOT NULL,
    outcome text DEFAULT ''::text NOT NULL,
    moderator text COLLATE pg_catalog."C",
    reviewed timestamp(3) with time zone
);
COMMENT ON TABLE starling.reports IS 'Copies of the messages that members have reported';
CREATE TABLE starling.retention (
    due timestamp with time zone DEFAULT now() NOT NULL,
    versions jsonb DEFAULT '[]'::jsonb NOT NULL,
    latest text DEFAULT ''::text NOT NULL,
    spared bigint DEFAULT 0 NOT NULL,
    warned boolean DEFAULT false NOT NULL,
    one boolean DEFAULT true NOT NULL,
    CONSTRAINT retention_one_check CHECK (one)
);
COMMENT ON TABLE starling.retention IS 'History rules that gateways have used lately';
COMMENT ON COLUMN starling.retention.due IS 'When a shorter keep applies. Set it to now() to end the wait';
CREATE TABLE starling.room_data (
    channel text NOT NULL COLLATE pg_catalog."C",
    data json NOT NULL
);
COMMENT ON TABLE starling.room_data IS 'What all members of a room see of it. Change it only with set_room';
CREATE TABLE starling.search_blocks (
    channel text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL,
    filter bytea NOT NULL,
    entries bytea NOT NULL
)
WITH (toast_tuple_target='8160');
COMMENT ON TABLE starling.search_blocks IS 'Hashes of the words in messages';
CREATE TABLE starling.search_queue (
    channel text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL
);
COMMENT ON TABLE starling.search_queue IS 'Messages that gateways are about to index again';
CREATE TABLE starling.search_state (
    rules text NOT NULL,
    until timestamp(3) with time zone NOT NULL,
    channel text COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL,
    one boolean DEFAULT true NOT NULL,
    CONSTRAINT search_state_one_check CHECK (one)
);
COMMENT ON TABLE starling.search_state IS 'How far gateways have indexed the messages';
CREATE TABLE starling.thread_reads (
    member text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL COLLATE pg_catalog."C",
    about text NOT NULL COLLATE pg_catalog."C",
    mid text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL
);
COMMENT ON TABLE starling.thread_reads IS 'How far members have read threads';
CREATE TABLE starling.webhook_events (
    n bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    events bytea NOT NULL
);
COMMENT ON TABLE starling.webhook_events IS 'Webhook events that were waiting when a gateway stopped';
ALTER TABLE starling.webhook_events ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME starling.webhook_events_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
INSERT INTO starling.expiry VALUES (0, '2023-11-14 22:13:20+00', '2023-11-14 22:13:20.009+00', NULL, 'bbdc63be-1455-428b-ac96-7eaeb6ba3391');
INSERT INTO starling.format VALUES (24, 1, 'chat', true, 65536);
INSERT INTO starling.gaps VALUES ('2023-11-14 22:13:20+00', '2023-11-14 22:13:20.002+00');
INSERT INTO starling.messages VALUES ('c-0', 'c', '2023-11-14 22:13:20+00', -9223372036854775807, 0, 'message', 'ann', NULL, '{"n": 0}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-1', 'c', '2023-11-14 22:13:20.001+00', -9223372036854775807, 1, 'message', 'ann', NULL, '{"n": 1}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-2', 'c', '2023-11-14 22:13:20.002+00', -9223372036854775807, 2, 'message', 'ann', NULL, '{"n": 2}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-3', 'c', '2023-11-14 22:13:20.003+00', -9223372036854775807, 3, 'message', 'ann', NULL, NULL, 1, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-4', 'c', '2023-11-14 22:13:20.004+00', -9223372036854775807, 4, 'message', 'ann', NULL, '{"n": 4}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-5', 'c', '2023-11-14 22:13:20.005+00', -9223372036854775807, 5, 'message', 'ann', NULL, '{"n": 5}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-6', 'c', '2023-11-14 22:13:20.006+00', -9223372036854775807, 6, 'message', 'ann', NULL, '{"n": 6}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-7', 'c', '2023-11-14 22:13:20.007+00', -9223372036854775807, 7, 'message', 'ann', NULL, '{"n": 7}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-8', 'c', '2023-11-14 22:13:20.008+00', -9223372036854775807, 8, 'message', 'ann', NULL, '{"n": 8}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('c-9', 'c', '2023-11-14 22:13:20.009+00', -9223372036854775807, 9, 'message', 'ann', NULL, '{"n": 9}', 0, NULL, NULL);
INSERT INTO starling.owner VALUES ('default', true);
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (1, '000664b5-732f-1dac-85a4-99f5ccfd7004', '2027-01-10 11:25:44.592248+00', true, '\x6c6f6773');
SELECT pg_catalog.setval('starling.membership_counts_id_seq', 1, false);
SELECT pg_catalog.setval('starling.outbox_id_seq', 1, false);
SELECT pg_catalog.setval('starling.progress_n_seq', 1, true);
SELECT pg_catalog.setval('starling.webhook_events_n_seq', 1, false);
ALTER TABLE ONLY starling.blocks
    ADD CONSTRAINT blocks_pkey PRIMARY KEY (member, other);
ALTER TABLE ONLY starling.changes
    ADD CONSTRAINT changes_pkey PRIMARY KEY (mid);
ALTER TABLE ONLY starling.copies
    ADD CONSTRAINT copies_pkey PRIMARY KEY (mid);
ALTER TABLE ONLY starling.devices
    ADD CONSTRAINT devices_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY starling.erasures
    ADD CONSTRAINT erasures_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY starling.expiry
    ADD CONSTRAINT expiry_pkey PRIMARY KEY (keep, since, id);
ALTER TABLE ONLY starling.file_parts
    ADD CONSTRAINT file_parts_pkey PRIMARY KEY (id, n);
ALTER TABLE ONLY starling.file_state
    ADD CONSTRAINT file_state_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.file_uses
    ADD CONSTRAINT file_uses_pkey PRIMARY KEY (mid, id);
ALTER TABLE ONLY starling.files
    ADD CONSTRAINT files_pkey PRIMARY KEY (id);
ALTER TABLE ONLY starling.format
    ADD CONSTRAINT format_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.gaps
    ADD CONSTRAINT gaps_pkey PRIMARY KEY (since);
ALTER TABLE ONLY starling.imported_rooms
    ADD CONSTRAINT imported_rooms_pkey PRIMARY KEY (id);
ALTER TABLE ONLY starling.imported_titles
    ADD CONSTRAINT imported_titles_pkey PRIMARY KEY (member, channel);
ALTER TABLE ONLY starling.imports
    ADD CONSTRAINT imports_pkey PRIMARY KEY (channel);
ALTER TABLE ONLY starling.keys
    ADD CONSTRAINT keys_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY starling.membership_changes
    ADD CONSTRAINT membership_changes_pkey PRIMARY KEY (added, id);
ALTER TABLE ONLY starling.membership_counts
    ADD CONSTRAINT membership_counts_pkey PRIMARY KEY (member, id);
ALTER TABLE ONLY starling.membership_log
    ADD CONSTRAINT membership_log_pkey PRIMARY KEY (at, id);
ALTER TABLE ONLY starling.membership_progress
    ADD CONSTRAINT membership_progress_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.memberships
    ADD CONSTRAINT memberships_pkey PRIMARY KEY (channel, member);
ALTER TABLE ONLY starling.mentions
    ADD CONSTRAINT mentions_pkey PRIMARY KEY (mid, member);
ALTER TABLE ONLY starling.messages
    ADD CONSTRAINT messages_pkey PRIMARY KEY (mid);
ALTER TABLE ONLY starling.notice_consumers
    ADD CONSTRAINT notice_consumers_pkey PRIMARY KEY (queue);
ALTER TABLE ONLY starling.notice_queues
    ADD CONSTRAINT notice_queues_pkey PRIMARY KEY (queue, channel, member, device);
ALTER TABLE ONLY starling.notices
    ADD CONSTRAINT notices_pkey PRIMARY KEY (channel, member);
ALTER TABLE ONLY starling.openings
    ADD CONSTRAINT openings_pkey PRIMARY KEY (mid);
ALTER TABLE ONLY starling.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (xid, id);
ALTER TABLE ONLY starling.owner
    ADD CONSTRAINT owner_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.progress
    ADD CONSTRAINT progress_pkey PRIMARY KEY (n);
ALTER TABLE ONLY starling.progress
    ADD CONSTRAINT progress_token_key UNIQUE (token);
ALTER TABLE ONLY starling.reads
    ADD CONSTRAINT reads_pkey PRIMARY KEY (member, channel);
ALTER TABLE ONLY starling.removals
    ADD CONSTRAINT removals_pkey PRIMARY KEY (hash, at);
ALTER TABLE ONLY starling.renewals
    ADD CONSTRAINT renewals_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY starling.report_reasons
    ADD CONSTRAINT report_reasons_pkey PRIMARY KEY (reporter, channel, mid, rev);
ALTER TABLE ONLY starling.reports
    ADD CONSTRAINT reports_pkey PRIMARY KEY (id);
ALTER TABLE ONLY starling.retention
    ADD CONSTRAINT retention_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.room_data
    ADD CONSTRAINT room_data_pkey PRIMARY KEY (channel);
ALTER TABLE ONLY starling.search_blocks
    ADD CONSTRAINT search_blocks_pkey PRIMARY KEY (channel, at, boot, number);
ALTER TABLE ONLY starling.search_queue
    ADD CONSTRAINT search_queue_pkey PRIMARY KEY (channel, at, id);
ALTER TABLE ONLY starling.search_state
    ADD CONSTRAINT search_state_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.thread_reads
    ADD CONSTRAINT thread_reads_pkey PRIMARY KEY (member, channel, about);
ALTER TABLE ONLY starling.webhook_events
    ADD CONSTRAINT webhook_events_pkey PRIMARY KEY (n);
CREATE INDEX blocks_other ON starling.blocks USING btree (other, member);
CREATE INDEX changes_at ON starling.changes USING btree (at);
CREATE INDEX changes_member ON starling.changes USING btree (member) WHERE (member IS NOT NULL);
CREATE INDEX copies_at ON starling.copies USING btree (at);
CREATE INDEX copies_original ON starling.copies USING btree (original);
CREATE INDEX devices_id ON starling.devices USING btree (id);
CREATE INDEX devices_member ON starling.devices USING btree (member);
CREATE INDEX devices_owner ON starling.devices USING btree (owner);
CREATE INDEX erasures_at ON starling.erasures USING btree (at);
CREATE INDEX file_uses_dropped ON starling.file_uses USING btree (dropped) WHERE (dropped IS NOT NULL);
CREATE INDEX file_uses_id ON starling.file_uses USING btree (id);
CREATE INDEX files_due ON starling.files USING btree (due) WHERE (due IS NOT NULL);
CREATE INDEX files_uploader ON starling.files USING btree (uploader, created) WHERE (uploader IS NOT NULL);
CREATE INDEX imports_at ON starling.imports USING btree (at);
CREATE INDEX keys_at ON starling.keys USING btree (at);
CREATE INDEX membership_log_member ON starling.membership_log USING btree (channel, member, kind, at);
CREATE INDEX memberships_member ON starling.memberships USING btree (member, channel);
CREATE INDEX memberships_without_past ON starling.memberships USING btree (channel) WHERE ((hidden_until IS NOT NULL) AND (NOT imported_past));
CREATE INDEX mentions_direct ON starling.mentions USING btree (channel, member, at) WHERE (is_direct AND (about <> ''::text));
CREATE INDEX mentions_member ON starling.mentions USING btree (member, at, boot, number);
CREATE INDEX mentions_unread ON starling.mentions USING btree (member, channel, since, is_direct, about, at) WHERE (NOT is_read);
CREATE INDEX messages_about ON starling.messages USING btree (about, channel, at, boot, number) WHERE (about IS NOT NULL);
CREATE INDEX messages_about_undeleted ON starling.messages USING btree (about, channel, at, boot, ((number + 0))) WHERE ((about IS NOT NULL) AND (payload IS NOT NULL));
CREATE INDEX messages_at ON starling.messages USING btree (at);
CREATE INDEX messages_channel ON starling.messages USING btree (channel, at, boot, number);
CREATE INDEX messages_edited ON starling.messages USING btree (channel, at, boot, ((number * 1))) WHERE ((payload IS NOT NULL) AND (rev > 0));
CREATE INDEX messages_keys ON starling.messages USING btree (((date_part('day'::text, (at - '1970-01-01 00:00:00+00'::timestamp with time zone)))::integer), hashtext(((((channel || ' '::text) || sender) || ' '::text) || encode(substr(extra, 3, get_byte(extra, 1)), 'hex'::text)))) WHERE ((sender IS NOT NULL) AND ((get_byte(extra, 1) >= 1) AND (get_byte(extra, 1) <= 128)));
CREATE INDEX messages_main ON starling.messages USING btree (channel, at, boot, ((number - 0))) WHERE ((about IS NULL) AND (payload IS NOT NULL));
CREATE INDEX messages_main_deleted ON starling.messages USING btree (channel, at, boot, ((number - 0))) WHERE ((about IS NULL) AND (payload IS NULL));
CREATE INDEX messages_sender ON starling.messages USING btree (sender) WHERE (sender IS NOT NULL);
CREATE INDEX messages_types ON starling.messages USING btree (about, channel, type COLLATE "C") WHERE ((about IS NOT NULL) AND (payload IS NOT NULL) AND (type <> ''::text));
CREATE INDEX messages_undeleted ON starling.messages USING btree (channel, at, boot, ((number + 0))) WHERE (payload IS NOT NULL);
CREATE INDEX renewals_valid_from ON starling.renewals USING btree (valid_from);
CREATE INDEX report_reasons_report ON starling.report_reasons USING btree (report, ((reason = ''::text)), created);
CREATE INDEX report_reasons_reporter ON starling.report_reasons USING btree (reporter, created) WHERE (rev >= 0);
CREATE INDEX report_reasons_unsent ON starling.report_reasons USING btree (created) WHERE (NOT is_sent);
CREATE INDEX reports_channel ON starling.reports USING btree (channel, is_open, created, id);
CREATE INDEX reports_expires ON starling.reports USING btree (expires);
CREATE INDEX reports_moderator ON starling.reports USING btree (moderator) WHERE (moderator IS NOT NULL);
CREATE UNIQUE INDEX reports_open ON starling.reports USING btree (mid, rev, channel) WHERE is_open;
CREATE INDEX reports_queue ON starling.reports USING btree (is_open, created, id);
CREATE TRIGGER inserted AFTER INSERT ON starling.messages REFERENCING NEW TABLE AS added FOR EACH STATEMENT EXECUTE FUNCTION starling.note_old_messages();
ALTER TABLE starling.messages ENABLE ALWAYS TRIGGER inserted;
CREATE TRIGGER moved AFTER UPDATE OF at, channel ON starling.messages FOR EACH STATEMENT EXECUTE FUNCTION starling.note_old_messages();
CREATE TRIGGER restarted BEFORE INSERT ON starling.expiry FOR EACH ROW WHEN (((new.keep > 0) AND (new.rules <> 'retention'::text))) EXECUTE FUNCTION starling.await_shorter_keep();
REVOKE ALL ON FUNCTION starling.add_member(channel text, member text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.await_shorter_keep() FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.check_name(kind text, name text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.note_old_messages() FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload anyelement, sender text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload text, sender text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload anycompatible, sender text, info anyelement, about text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload anyelement, sender text, info text, about text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload text, sender text, info text, about text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.remove_member(channel text, member text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.set_block(channel text, member text, blocked boolean, name text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.set_member(channel text, member text, role text, data anycompatible, muted boolean, caught_up boolean) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.set_room(channel text, data anycompatible) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.update_member(channel text, member text, role text, data anycompatible, muted boolean, if_role text) FROM PUBLIC;
