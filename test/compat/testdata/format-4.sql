SELECT pg_catalog.set_config('search_path', '', false);
CREATE SCHEMA starling;
CREATE FUNCTION starling.add_member(channel text, member text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    AS $_$
	DECLARE
		who CONSTANT text COLLATE "C" := member;
		rooms bigint;
	BEGIN
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
		INSERT INTO starling.memberships (channel, member) VALUES ($1, $2) ON CONFLICT DO NOTHING;
		IF NOT FOUND THEN
			RETURN false;
		END IF;
		SELECT count(*) INTO rooms FROM starling.memberships m WHERE m.member = who;
		IF rooms > 4900 THEN
			PERFORM pg_advisory_xact_lock(hashtextextended(who, 7236832785617907811));
			SELECT count(*) INTO rooms FROM starling.memberships m WHERE m.member = who;
		END IF;
		IF rooms > 5000 THEN
			RAISE program_limit_exceeded USING
				MESSAGE = format('member %s has reached the limit of 5000 memberships: remove one first', to_json(who));
		END IF;
		INSERT INTO starling.membership_changes (added, channel, member) VALUES (true, $1, $2);
		RETURN true;
	END $_$;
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
		IF octet_length(info) > 1024 THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('info has %s bytes, over the limit of 1024', octet_length(info));
		ELSIF json_typeof(info::json) <> 'null' THEN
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
	BEGIN
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
		DELETE FROM starling.memberships m WHERE m.channel = $1 COLLATE "C" AND m.member = $2 COLLATE "C";
		IF NOT FOUND THEN
			RETURN false;
		END IF;
		INSERT INTO starling.membership_changes (added, channel, member) VALUES (false, $1, $2);
		RETURN true;
	END $_$;
CREATE FUNCTION starling.words(payload json) RETURNS tsvector
    LANGUAGE plpgsql IMMUTABLE STRICT COST 1000
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
		BEGIN
			RETURN to_tsvector('simple', regexp_replace(replace(payload::text, E'\\\\', ' '),
				E'\\\\u(0000|[dD][89a-fA-F]..)', ' ', 'g')::json);
		EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
			RETURN '';
		END $$;
COMMENT ON FUNCTION starling.words(payload json) IS 'The words in the strings of a payload, for full text search';
CREATE TABLE starling.changes (
    mid text NOT NULL COLLATE pg_catalog."C",
    at timestamp(3) with time zone NOT NULL,
    boot bigint NOT NULL,
    number bigint NOT NULL,
    member text COLLATE pg_catalog."C"
);
COMMENT ON TABLE starling.changes IS 'Recent edits and deletions';
CREATE TABLE starling.expiry (
    keep bigint DEFAULT 0 NOT NULL,
    since timestamp with time zone NOT NULL,
    until timestamp with time zone,
    rules text,
    id uuid DEFAULT gen_random_uuid() NOT NULL
);
COMMENT ON TABLE starling.expiry IS 'Times in which gateways have yet to look for old messages';
CREATE TABLE starling.format (
    version bigint NOT NULL,
    needs bigint NOT NULL,
    cluster text NOT NULL,
    one boolean DEFAULT true NOT NULL,
    message_bytes bigint DEFAULT 65536 NOT NULL,
    CONSTRAINT format_one_check CHECK (one)
);
CREATE TABLE starling.gaps (
    since timestamp(3) with time zone NOT NULL,
    until timestamp(3) with time zone NOT NULL
);
COMMENT ON TABLE starling.gaps IS 'Times in which messages may be missing';
CREATE TABLE starling.membership_changes (
    added boolean NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    channel text NOT NULL COLLATE pg_catalog."C",
    member text NOT NULL COLLATE pg_catalog."C"
);
COMMENT ON TABLE starling.membership_changes IS 'Memberships that gateways are about to check again';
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
    since timestamp(3) with time zone DEFAULT date_trunc('milliseconds'::text, clock_timestamp()) NOT NULL
);
COMMENT ON TABLE starling.memberships IS 'Members of channels. Change it with add_member and remove_member';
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
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-4', '2026-12-26 12:48:07.671+00', 4283173268292004455, 8, 'ann');
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-5', '2026-12-26 12:48:07.677+00', 4283173268292004455, 9, 'ann');
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-d', '2026-12-26 12:48:09.591+00', 4283173268292004455, 117, 'ann');
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-e', '2026-12-26 12:48:09.604+00', 4283173268292004455, 118, 'ann');
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-7', '2026-12-26 12:48:09.677+00', 4283173268292004455, 119, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-g', '2026-12-26 12:48:09.695+00', 4283173268292004455, 120, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3e', '2026-12-26 12:48:10.07+00', 4283173268292004455, 126, 'ann');
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3i', '2026-12-26 12:48:10.093+00', 4283173268292004455, 128, 'bob');
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3l', '2026-12-26 12:48:23.399+00', 4283173268292004455, 134, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3m', '2026-12-26 12:48:23.569+00', 4283173268292004455, 138, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3n', '2026-12-26 12:48:23.783+00', 4283173268292004455, 142, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3o', '2026-12-26 12:48:24.779+00', 4283173268292004455, 145, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3p', '2026-12-26 12:48:25.67+00', 4283173268292004455, 148, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3q', '2026-12-26 12:48:30.801+00', 4283173268292004455, 151, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3r', '2026-12-26 12:48:30.939+00', 4283173268292004455, 155, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3s', '2026-12-26 12:48:31.015+00', 4283173268292004455, 159, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3t', '2026-12-26 12:48:31.111+00', 4283173268292004455, 163, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3u', '2026-12-26 12:48:31.231+00', 4283173268292004455, 167, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3v', '2026-12-26 12:48:31.319+00', 4283173268292004455, 171, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3w', '2026-12-26 12:48:31.406+00', 4283173268292004455, 175, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3x', '2026-12-26 12:48:31.518+00', 4283173268292004455, 179, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3y', '2026-12-26 12:48:31.686+00', 4283173268292004455, 183, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-3z', '2026-12-26 12:48:31.807+00', 4283173268292004455, 187, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-40', '2026-12-26 12:48:31.888+00', 4283173268292004455, 191, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-41', '2026-12-26 12:48:31.974+00', 4283173268292004455, 195, NULL);
INSERT INTO starling.changes VALUES ('2um6upyn6u8vb-42', '2026-12-26 12:48:32.119+00', 4283173268292004455, 199, 'ann');
INSERT INTO starling.expiry VALUES (3153600000000000000, '4369-04-02 04:26:40+00 BC', NULL, 'be9856d10c985332b5a14033206cdc51', '1129d511-d24a-4067-aa0e-c78f2f566d2e');
INSERT INTO starling.format VALUES (4, 1, 'chat', true, 65536);
INSERT INTO starling.membership_progress VALUES (7475035499449708340, NULL, true);
INSERT INTO starling.memberships VALUES ('kept:thread', 'ann', '2026-12-26 12:48:09.822+00');
INSERT INTO starling.memberships VALUES ('kept:thread', 'bob', '2026-12-26 12:48:09.858+00');
INSERT INTO starling.memberships VALUES ('kept:long', 'bob', '2026-12-26 12:48:09.863+00');
INSERT INTO starling.memberships VALUES ('kept:empty', 'bob', '2026-12-26 12:48:09.863+00');
INSERT INTO starling.memberships VALUES ('kept:long', 'eve', '2026-12-26 12:48:09.864+00');
INSERT INTO starling.memberships VALUES ('kept:empty', 'eve', '2026-12-26 12:48:09.864+00');
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-6', 'kept:short', '2026-12-26 12:48:07.602+00', 4283173268292004455, 3, 'message', 'ann', '{"name":"name of ann"}', '"it''s \"ü\" \\ 🐦 \u0000"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-8', 'kept:short', '2026-12-26 12:48:07.641+00', 4283173268292004455, 5, 'message', 'bob', '{"name":"name of bob"}', '"with a key"', 0, '\x01016b0f32756d367570796e36753876622d320000', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-9', 'kept:short', '2026-12-26 12:48:07.659+00', 4283173268292004455, 6, 'message', NULL, NULL, '"no author"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-4', 'kept:short', '2026-12-26 12:48:07.584+00', 4283173268292004455, 1, 'message', 'ann', '{"name":"name of ann"}', '"third"', 2, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-5', 'kept:short', '2026-12-26 12:48:07.598+00', 4283173268292004455, 2, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-f', 'kept:long', '2026-12-26 12:48:07.762+00', 4283173268292004455, 12, 'message', 'ann', '{"name":"name of ann"}', '"it''s \"ü\" \\ 🐦 \u0000"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-h', 'kept:long', '2026-12-26 12:48:07.792+00', 4283173268292004455, 14, 'message', 'bob', '{"name":"name of bob"}', '"with a key"', 0, '\x01016b0f32756d367570796e36753876622d620000', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-i', 'kept:long', '2026-12-26 12:48:07.803+00', 4283173268292004455, 15, 'message', NULL, NULL, '"no author"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-j', 'kept:long', '2026-12-26 12:48:07.808+00', 4283173268292004455, 16, 'message', NULL, NULL, '"0"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-k', 'kept:long', '2026-12-26 12:48:07.822+00', 4283173268292004455, 17, 'message', NULL, NULL, '"1"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-l', 'kept:long', '2026-12-26 12:48:07.843+00', 4283173268292004455, 18, 'message', NULL, NULL, '"2"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-m', 'kept:long', '2026-12-26 12:48:07.871+00', 4283173268292004455, 19, 'message', NULL, NULL, '"3"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-n', 'kept:long', '2026-12-26 12:48:07.876+00', 4283173268292004455, 20, 'message', NULL, NULL, '"4"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-o', 'kept:long', '2026-12-26 12:48:07.884+00', 4283173268292004455, 21, 'message', NULL, NULL, '"5"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-p', 'kept:long', '2026-12-26 12:48:07.892+00', 4283173268292004455, 22, 'message', NULL, NULL, '"6"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-q', 'kept:long', '2026-12-26 12:48:07.895+00', 4283173268292004455, 23, 'message', NULL, NULL, '"7"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-r', 'kept:long', '2026-12-26 12:48:07.903+00', 4283173268292004455, 24, 'message', NULL, NULL, '"8"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-s', 'kept:long', '2026-12-26 12:48:07.919+00', 4283173268292004455, 25, 'message', NULL, NULL, '"9"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-t', 'kept:long', '2026-12-26 12:48:07.935+00', 4283173268292004455, 26, 'message', NULL, NULL, '"10"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-u', 'kept:long', '2026-12-26 12:48:07.948+00', 4283173268292004455, 27, 'message', NULL, NULL, '"11"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-v', 'kept:long', '2026-12-26 12:48:07.954+00', 4283173268292004455, 28, 'message', NULL, NULL, '"12"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-w', 'kept:long', '2026-12-26 12:48:07.963+00', 4283173268292004455, 29, 'message', NULL, NULL, '"13"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-x', 'kept:long', '2026-12-26 12:48:07.97+00', 4283173268292004455, 30, 'message', NULL, NULL, '"14"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-y', 'kept:long', '2026-12-26 12:48:07.98+00', 4283173268292004455, 31, 'message', NULL, NULL, '"15"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-z', 'kept:long', '2026-12-26 12:48:07.999+00', 4283173268292004455, 32, 'message', NULL, NULL, '"16"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-10', 'kept:long', '2026-12-26 12:48:08.019+00', 4283173268292004455, 33, 'message', NULL, NULL, '"17"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-11', 'kept:long', '2026-12-26 12:48:08.028+00', 4283173268292004455, 34, 'message', NULL, NULL, '"18"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-12', 'kept:long', '2026-12-26 12:48:08.055+00', 4283173268292004455, 35, 'message', NULL, NULL, '"19"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-13', 'kept:long', '2026-12-26 12:48:08.081+00', 4283173268292004455, 36, 'message', NULL, NULL, '"20"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-14', 'kept:long', '2026-12-26 12:48:08.098+00', 4283173268292004455, 37, 'message', NULL, NULL, '"21"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-15', 'kept:long', '2026-12-26 12:48:08.107+00', 4283173268292004455, 38, 'message', NULL, NULL, '"22"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-16', 'kept:long', '2026-12-26 12:48:08.126+00', 4283173268292004455, 39, 'message', NULL, NULL, '"23"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-17', 'kept:long', '2026-12-26 12:48:08.134+00', 4283173268292004455, 40, 'message', NULL, NULL, '"24"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-18', 'kept:long', '2026-12-26 12:48:08.147+00', 4283173268292004455, 41, 'message', NULL, NULL, '"25"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-19', 'kept:long', '2026-12-26 12:48:08.153+00', 4283173268292004455, 42, 'message', NULL, NULL, '"26"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1a', 'kept:long', '2026-12-26 12:48:08.177+00', 4283173268292004455, 43, 'message', NULL, NULL, '"27"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1b', 'kept:long', '2026-12-26 12:48:08.189+00', 4283173268292004455, 44, 'message', NULL, NULL, '"28"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1c', 'kept:long', '2026-12-26 12:48:08.203+00', 4283173268292004455, 45, 'message', NULL, NULL, '"29"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1d', 'kept:long', '2026-12-26 12:48:08.227+00', 4283173268292004455, 46, 'message', NULL, NULL, '"30"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1e', 'kept:long', '2026-12-26 12:48:08.236+00', 4283173268292004455, 47, 'message', NULL, NULL, '"31"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1f', 'kept:long', '2026-12-26 12:48:08.24+00', 4283173268292004455, 48, 'message', NULL, NULL, '"32"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1g', 'kept:long', '2026-12-26 12:48:08.246+00', 4283173268292004455, 49, 'message', NULL, NULL, '"33"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1h', 'kept:long', '2026-12-26 12:48:08.271+00', 4283173268292004455, 50, 'message', NULL, NULL, '"34"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1i', 'kept:long', '2026-12-26 12:48:08.275+00', 4283173268292004455, 51, 'message', NULL, NULL, '"35"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1j', 'kept:long', '2026-12-26 12:48:08.284+00', 4283173268292004455, 52, 'message', NULL, NULL, '"36"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1k', 'kept:long', '2026-12-26 12:48:08.291+00', 4283173268292004455, 53, 'message', NULL, NULL, '"37"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1l', 'kept:long', '2026-12-26 12:48:08.299+00', 4283173268292004455, 54, 'message', NULL, NULL, '"38"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1m', 'kept:long', '2026-12-26 12:48:08.304+00', 4283173268292004455, 55, 'message', NULL, NULL, '"39"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1n', 'kept:long', '2026-12-26 12:48:08.314+00', 4283173268292004455, 56, 'message', NULL, NULL, '"40"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1o', 'kept:long', '2026-12-26 12:48:08.322+00', 4283173268292004455, 57, 'message', NULL, NULL, '"41"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1p', 'kept:long', '2026-12-26 12:48:08.343+00', 4283173268292004455, 58, 'message', NULL, NULL, '"42"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1q', 'kept:long', '2026-12-26 12:48:08.41+00', 4283173268292004455, 59, 'message', NULL, NULL, '"43"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1r', 'kept:long', '2026-12-26 12:48:08.567+00', 4283173268292004455, 60, 'message', NULL, NULL, '"44"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1s', 'kept:long', '2026-12-26 12:48:08.595+00', 4283173268292004455, 61, 'message', NULL, NULL, '"45"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1t', 'kept:long', '2026-12-26 12:48:08.619+00', 4283173268292004455, 62, 'message', NULL, NULL, '"46"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1u', 'kept:long', '2026-12-26 12:48:08.63+00', 4283173268292004455, 63, 'message', NULL, NULL, '"47"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1v', 'kept:long', '2026-12-26 12:48:08.651+00', 4283173268292004455, 64, 'message', NULL, NULL, '"48"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1w', 'kept:long', '2026-12-26 12:48:08.676+00', 4283173268292004455, 65, 'message', NULL, NULL, '"49"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1x', 'kept:long', '2026-12-26 12:48:08.685+00', 4283173268292004455, 66, 'message', NULL, NULL, '"50"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-d', 'kept:long', '2026-12-26 12:48:07.723+00', 4283173268292004455, 10, 'message', 'ann', '{"name":"name of ann"}', '"third"', 2, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-e', 'kept:long', '2026-12-26 12:48:07.757+00', 4283173268292004455, 11, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-7', 'kept:short', '2026-12-26 12:48:07.628+00', 4283173268292004455, 4, 'message', NULL, NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-g', 'kept:long', '2026-12-26 12:48:07.775+00', 4283173268292004455, 13, 'message', NULL, NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1y', 'kept:long', '2026-12-26 12:48:08.701+00', 4283173268292004455, 67, 'message', NULL, NULL, '"51"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-1z', 'kept:long', '2026-12-26 12:48:08.705+00', 4283173268292004455, 68, 'message', NULL, NULL, '"52"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-20', 'kept:long', '2026-12-26 12:48:08.714+00', 4283173268292004455, 69, 'message', NULL, NULL, '"53"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-21', 'kept:long', '2026-12-26 12:48:08.733+00', 4283173268292004455, 70, 'message', NULL, NULL, '"54"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-29', 'kept:long', '2026-12-26 12:48:08.868+00', 4283173268292004455, 78, 'message', NULL, NULL, '"62"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2e', 'kept:long', '2026-12-26 12:48:08.933+00', 4283173268292004455, 83, 'message', NULL, NULL, '"67"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2p', 'kept:long', '2026-12-26 12:48:09.067+00', 4283173268292004455, 94, 'message', NULL, NULL, '"78"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2q', 'kept:long', '2026-12-26 12:48:09.079+00', 4283173268292004455, 95, 'message', NULL, NULL, '"79"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2r', 'kept:long', '2026-12-26 12:48:09.097+00', 4283173268292004455, 96, 'message', NULL, NULL, '"80"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2s', 'kept:long', '2026-12-26 12:48:09.103+00', 4283173268292004455, 97, 'message', NULL, NULL, '"81"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2t', 'kept:long', '2026-12-26 12:48:09.129+00', 4283173268292004455, 98, 'message', NULL, NULL, '"82"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2v', 'kept:long', '2026-12-26 12:48:09.157+00', 4283173268292004455, 100, 'message', NULL, NULL, '"84"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2w', 'kept:long', '2026-12-26 12:48:09.184+00', 4283173268292004455, 101, 'message', NULL, NULL, '"85"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2x', 'kept:long', '2026-12-26 12:48:09.2+00', 4283173268292004455, 102, 'message', NULL, NULL, '"86"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-34', 'kept:long', '2026-12-26 12:48:09.355+00', 4283173268292004455, 109, 'message', NULL, NULL, '"93"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-35', 'kept:long', '2026-12-26 12:48:09.371+00', 4283173268292004455, 110, 'message', NULL, NULL, '"94"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-36', 'kept:long', '2026-12-26 12:48:09.393+00', 4283173268292004455, 111, 'message', NULL, NULL, '"95"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-37', 'kept:long', '2026-12-26 12:48:09.426+00', 4283173268292004455, 112, 'message', NULL, NULL, '"96"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-38', 'kept:long', '2026-12-26 12:48:09.439+00', 4283173268292004455, 113, 'message', NULL, NULL, '"97"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-39', 'kept:long', '2026-12-26 12:48:09.456+00', 4283173268292004455, 114, 'message', NULL, NULL, '"98"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3a', 'kept:long', '2026-12-26 12:48:09.531+00', 4283173268292004455, 115, 'message', NULL, NULL, '"99"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1c22983c-86b5-455b-b872-f1e5859167f2', 'kept:thread', '2026-12-26 12:48:10.218+00', 4283173268292004455, 130, 'like', 'cy', '{"name": "Cy"}', '"SQL"', 0, '\x012431633232393833632d383662352d343535622d623837322d663165353835393136376632000000', '2um6upyn6u8vb-3d');
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3r', 'kept:ai:regenerated', '2026-12-26 12:48:30.867+00', 4283173268292004455, 152, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"first"}],"id":"s5AXeC7ylJpRQ8TU","role":"user"},"after":null,"request":"1n3wqr51a6y4ct11j0mmfvgud7k","key":"1n3wqr51a6y4ct11j0mmfvgud7k","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a383665303631633866613561646638333465386436656363316166326265323632656230616463393632313936653838656666346137643131636466346437626137363230666661653234643638346265323163353134653930346434373835623563623263346263346238613663613565373164636233356131366163643700626f64793d37366230633131643534633439343965663933363466336436356166626661330000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3s', 'kept:ai:regenerated', '2026-12-26 12:48:30.945+00', 4283173268292004455, 156, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"second"}],"id":"dlkUvfQ7eueLl6hi","role":"user"},"after":"answer-1n3wqr51a6y4ct11j0mmfvgud7k","request":"1ejm2ithtulnt1shrxug34zyjf","key":"1ejm2ithtulnt1shrxug34zyjf","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a353337303830373836663931613762656163386533323362363232623439646330386138613464313330376139343261646434366630653665396433323533666362313332323635306334373232396466303762316661396365303638623835393366316237303237333132303864633231383637633830633464326264306100626f64793d36313134653732323536306135303234613333396331666365333132356663310000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3t', 'kept:ai:regenerated', '2026-12-26 12:48:31.026+00', 4283173268292004455, 160, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"second"}],"id":"dlkUvfQ7eueLl6hi","role":"user"},"after":"answer-1n3wqr51a6y4ct11j0mmfvgud7k","request":"1u96nv316831ew1pkzrv1hqgj7d","key":"1u96nv316831ew1pkzrv1hqgj7d","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a626333643561393530333864383864626534336664393936646330393233333236393335636266333062323963366130363165356437353664323434393764393266363665383164393166653033313138353238383363393066346639306662313566373662653534386131303863663766666265633539346337303632623200626f64793d65393835633836666231623733313138346431316339393339393838353638360000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3u', 'kept:ai:edited', '2026-12-26 12:48:31.159+00', 4283173268292004455, 164, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"first"}],"id":"25RQDNmXZSJtxL47","role":"user"},"after":null,"request":"zdou521viidcy1c8k469o0galy","key":"zdou521viidcy1c8k469o0galy","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a666637363739313336666532396436336535643264333866386237646231616530323630306631393635376362336634323064326165343061323230643432373066643133343765646161626664646534663761393934633530616364616338306133326235623632626633613736663862383063626230356232343064636500626f64793d36366631646638396437373035333565393339393834663163303862303037650000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3x', 'kept:ai:edited', '2026-12-26 12:48:31.423+00', 4283173268292004455, 176, 'turn', 'ann', NULL, '{"message":{"id":"Tirwm2CS3wam80CG","parts":[{"type":"text","text":"better"}],"role":"user"},"after":"answer-zdou521viidcy1c8k469o0galy","request":"1e8duwwjz0xn51p0a9ul1v3o48n","key":"1e8duwwjz0xn51p0a9ul1v3o48n","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a383937653938633830666461313633336634623366373264653262653134613130373266326339636463653566386630653361316436303466663732353336343639636337653736313334326364386666326534353638343732366434303364323864363361313532636636333938653031313536623932636234666161636100626f64793d35373562636261653535396433383637663736663632333564366563363636390000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-22', 'kept:long', '2026-12-26 12:48:08.747+00', 4283173268292004455, 71, 'message', NULL, NULL, '"55"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-23', 'kept:long', '2026-12-26 12:48:08.76+00', 4283173268292004455, 72, 'message', NULL, NULL, '"56"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-24', 'kept:long', '2026-12-26 12:48:08.781+00', 4283173268292004455, 73, 'message', NULL, NULL, '"57"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-25', 'kept:long', '2026-12-26 12:48:08.796+00', 4283173268292004455, 74, 'message', NULL, NULL, '"58"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-26', 'kept:long', '2026-12-26 12:48:08.82+00', 4283173268292004455, 75, 'message', NULL, NULL, '"59"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-27', 'kept:long', '2026-12-26 12:48:08.834+00', 4283173268292004455, 76, 'message', NULL, NULL, '"60"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-28', 'kept:long', '2026-12-26 12:48:08.844+00', 4283173268292004455, 77, 'message', NULL, NULL, '"61"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2u', 'kept:long', '2026-12-26 12:48:09.134+00', 4283173268292004455, 99, 'message', NULL, NULL, '"83"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2y', 'kept:long', '2026-12-26 12:48:09.211+00', 4283173268292004455, 103, 'message', NULL, NULL, '"87"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2z', 'kept:long', '2026-12-26 12:48:09.228+00', 4283173268292004455, 104, 'message', NULL, NULL, '"88"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-30', 'kept:long', '2026-12-26 12:48:09.256+00', 4283173268292004455, 105, 'message', NULL, NULL, '"89"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-31', 'kept:long', '2026-12-26 12:48:09.281+00', 4283173268292004455, 106, 'message', NULL, NULL, '"90"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-32', 'kept:long', '2026-12-26 12:48:09.309+00', 4283173268292004455, 107, 'message', NULL, NULL, '"91"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-33', 'kept:long', '2026-12-26 12:48:09.325+00', 4283173268292004455, 108, 'message', NULL, NULL, '"92"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3d', 'kept:thread', '2026-12-26 12:48:09.956+00', 4283173268292004455, 121, 'message', 'ann', '{"name":"name of ann"}', '"question"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3m', 'kept:ai:text', '2026-12-26 12:48:23.427+00', 4283173268292004455, 135, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"second"}],"id":"PGR2tQxuMQZEmkA2","role":"user"},"after":"answer-hvw7mq14pbzi3s22421kyh05g","request":"1j6fzupd9a6w97q4gme1336lww","key":"1j6fzupd9a6w97q4gme1336lww","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a306533313064636663376361636335306139376462366237643430353536356561613665663938323637373434323663623663663661333234383739366166316138373531653239633837386430303166343361346232346564353932336362303837316538386363323031336264626439643439386365616135393332376200626f64793d38626634356433333737613263353832303437363033373739646164383666330000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3n', 'kept:ai:failed', '2026-12-26 12:48:23.643+00', 4283173268292004455, 139, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"fail"}],"id":"cMkJMfrlHBTUT8yF","role":"user"},"after":null,"request":"6pkw961laibrs1euv0cz1mvl4l4","key":"6pkw961laibrs1euv0cz1mvl4l4","state":"failed","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"error","errorText":"overloaded"},{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a626638343835313665363136373861303935616638386239306363623836303734323662653435373830643331306139323664336637306465363465356230653731653433316433623830643537306536313963363236663637663535383839633538666631306236646136336663336161323830306262353830353431626300626f64793d37376366376365343432343437643166643830633564373364383530323337350000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3o', 'kept:ai:python', '2026-12-26 12:48:24.763+00', 4283173268292004455, 143, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"first"}],"id":"J3falY00xT4u1Fzk","role":"user"},"after":null,"request":"frxkcb19v7sm3ncygsx1220qdx","key":"frxkcb19v7sm3ncygsx1220qdx","state":"done","items":["plain text",{"type":"data-weather","data":{"degrees":3}}]}', 1, '\x01aa016170693a393734396431326531303165616436663333636134373733326532323866393762653436666462616163653137366365316630336665303734653261366231396361373838343037326163353137353365343563326664653839616630333937633863336565623434636436636662653862666334636338393738363261366200626f64793d34643637613064626561646133383966383135616261313233323638386266340000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2a', 'kept:long', '2026-12-26 12:48:08.882+00', 4283173268292004455, 79, 'message', NULL, NULL, '"63"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2b', 'kept:long', '2026-12-26 12:48:08.9+00', 4283173268292004455, 80, 'message', NULL, NULL, '"64"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2c', 'kept:long', '2026-12-26 12:48:08.909+00', 4283173268292004455, 81, 'message', NULL, NULL, '"65"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2d', 'kept:long', '2026-12-26 12:48:08.925+00', 4283173268292004455, 82, 'message', NULL, NULL, '"66"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2f', 'kept:long', '2026-12-26 12:48:08.941+00', 4283173268292004455, 84, 'message', NULL, NULL, '"68"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2g', 'kept:long', '2026-12-26 12:48:08.955+00', 4283173268292004455, 85, 'message', NULL, NULL, '"69"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2h', 'kept:long', '2026-12-26 12:48:08.971+00', 4283173268292004455, 86, 'message', NULL, NULL, '"70"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2i', 'kept:long', '2026-12-26 12:48:08.979+00', 4283173268292004455, 87, 'message', NULL, NULL, '"71"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2j', 'kept:long', '2026-12-26 12:48:09.009+00', 4283173268292004455, 88, 'message', NULL, NULL, '"72"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2k', 'kept:long', '2026-12-26 12:48:09.015+00', 4283173268292004455, 89, 'message', NULL, NULL, '"73"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2l', 'kept:long', '2026-12-26 12:48:09.027+00', 4283173268292004455, 90, 'message', NULL, NULL, '"74"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2m', 'kept:long', '2026-12-26 12:48:09.034+00', 4283173268292004455, 91, 'message', NULL, NULL, '"75"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2n', 'kept:long', '2026-12-26 12:48:09.042+00', 4283173268292004455, 92, 'message', NULL, NULL, '"76"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-2o', 'kept:long', '2026-12-26 12:48:09.056+00', 4283173268292004455, 93, 'message', NULL, NULL, '"77"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3f', 'kept:thread', '2026-12-26 12:48:10.029+00', 4283173268292004455, 123, 'message', 'bob', '{"name":"name of bob"}', '"message"', 0, '\x01001032756d367570796e36753876622d33630000', '2um6upyn6u8vb-3d');
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3g', 'kept:thread', '2026-12-26 12:48:10.051+00', 4283173268292004455, 124, 'like', 'ann', '{"name":"name of ann"}', '"like"', 0, '\x01001032756d367570796e36753876622d33620000', '2um6upyn6u8vb-3f');
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3h', 'kept:thread', '2026-12-26 12:48:10.066+00', 4283173268292004455, 125, 'like', 'bob', '{"name":"name of bob"}', '"like"', 0, '\x01001032756d367570796e36753876622d33630000', '2um6upyn6u8vb-3e');
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3e', 'kept:thread', '2026-12-26 12:48:09.968+00', 4283173268292004455, 122, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3i', 'kept:thread', '2026-12-26 12:48:10.079+00', 4283173268292004455, 127, 'like', 'bob', NULL, NULL, 0, '\x01001032756d367570796e36753876622d33630000', '2um6upyn6u8vb-3d');
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3j', 'kept:thread', '2026-12-26 12:48:10.143+00', 4283173268292004455, 129, 'message', 'ann', '{"name":"name of ann"}', '"unread"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3l', 'kept:ai:text', '2026-12-26 12:48:23.207+00', 4283173268292004455, 131, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"first"}],"id":"XQzRcR2OawAquIiz","role":"user"},"after":null,"request":"hvw7mq14pbzi3s22421kyh05g","key":"hvw7mq14pbzi3s22421kyh05g","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a343135656464636337353764386234653938323563316562353630336332663937346339633030393665396133626364383366346639613261383362373464386633343761393230363837346436643636656530636633393535353365653261393731643338373334656536326434646464643033653939336166633765383900626f64793d63376439313762316265396635363865346563356634623133656535643034330000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3p', 'kept:ai:python', '2026-12-26 12:48:25.652+00', 4283173268292004455, 146, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"second"}],"id":"xVDosmqRMQDL8lsE","role":"user"},"after":"answer-frxkcb19v7sm3ncygsx1220qdx","request":"1yz513g4r1tvxbbpx8gc4teej","key":"1yz513g4r1tvxbbpx8gc4teej","state":"done","items":["plain text",{"type":"data-weather","data":{"degrees":3}}]}', 1, '\x01aa016170693a623962303039363636326365383864616532653764336365623236333362336635623561393233356263663637616163383063326463623661313537363665363838333934376138643131343136396230356230346463303836623833313239656230323432356337623339666239666335663934633831656163643836643100626f64793d65346566666531303231613538646635316630383163613037393364376534350000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3q', 'kept:ai:lost', '2026-12-26 12:48:25.743+00', 4283173268292004455, 149, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"first"}],"id":"yOK0SGjD9BaLMxjr","role":"user"},"after":null,"request":"1qeg920zpm0vbkn8ijggih9sp","key":"1qeg920zpm0vbkn8ijggih9sp","state":"lost","items":["half an"]}', 1, '\x010000000005', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3v', 'kept:ai:edited', '2026-12-26 12:48:31.247+00', 4283173268292004455, 168, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"second"}],"id":"Tirwm2CS3wam80CG","role":"user"},"after":"answer-zdou521viidcy1c8k469o0galy","request":"1sh2crbwv52uc1qyfe2ykhltb","key":"1sh2crbwv52uc1qyfe2ykhltb","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a316563626337323663323136323831643266633266356336623032336634363963613764663036626139336134386363643261663362363934373864333330343535353434373363363763643163393231376332653835353136386131653965386662636334653732313732393531376562323263323337343037643564633200626f64793d62303532333833316661373631633466333662633334393531646133323035380000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3w', 'kept:ai:edited', '2026-12-26 12:48:31.327+00', 4283173268292004455, 172, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"third"}],"id":"7aM4UmSYLBmEcZKs","role":"user"},"after":"answer-1sh2crbwv52uc1qyfe2ykhltb","request":"19d9kvx1ngsjxx1kyamt61xqc2pu","key":"19d9kvx1ngsjxx1kyamt61xqc2pu","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a313161303332643732306634313437666666643063333034343631383835313939633865343939366564623765636631663938653431663836386334613164336562366135306664613164376338393733313636653934383664376365363438633638633532656233646338643266326165656266643862626533643862653000626f64793d35653562366465383732386139373538376365626630666333363031636137650000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-42', 'kept:ai:stopped', '2026-12-26 12:48:32.016+00', 4283173268292004455, 196, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"wait"}],"id":"E2zKBGvPEhQq7loV","role":"user"},"after":null,"request":"vvl5ckopzmvd1fr75qx1v2w03i","key":"vvl5ckopzmvd1fr75qx1v2w03i","state":"stopped","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦"]}', 1, '\x01aa016170693a663564363965303431363933313566336166306336363062643863303931336263363436363437663130303232336138386338373664373338326264663637663065636365373061383831616135353433646466383335386266363635376139666133386462636365303631663061323434663730386235323830346232376200626f64793d31373937303338613332316430633363323037646334396130323538306431350000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3y', 'kept:ai:tools', '2026-12-26 12:48:31.551+00', 4283173268292004455, 180, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"locate"}],"id":"ci4IdB4zyAj57Itk","role":"user"},"after":null,"request":"3i8nuj1150yizpgs5zf191pa0u","key":"3i8nuj1150yizpgs5zf191pa0u","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"tool-input-start","toolCallId":"locate","toolName":"locate","dynamic":false},{"type":"tool-input-delta","toolCallId":"locate","inputTextDelta":""},"{\"what\":\"nest\"}",{"type":"tool-input-available","toolCallId":"locate","toolName":"locate","input":{"what":"nest"}},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"tool-calls"}]}', 1, '\x01aa016170693a373333643937346134363662616335616562633737646339653236393262363137346366613335333939343639336539356533326536343331323265313934643136386163666339623330633031396135633334623164386236313331633435626139323464376430656338613538663761326435643961396235666230643100626f64793d33636133383962313062653336303730343663623931646566643466343762620000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-3z', 'kept:ai:tools', '2026-12-26 12:48:31.725+00', 4283173268292004455, 184, 'turn', 'ann', NULL, '{"message":{"id":"answer-3i8nuj1150yizpgs5zf191pa0u","metadata":{"state":"done"},"role":"assistant","parts":[{"type":"step-start"},{"type":"reasoning","id":"r","text":"thinking","state":"done"},{"type":"tool-locate","toolCallId":"locate","state":"output-available","input":{"what":"nest"},"output":"in the tree"},{"type":"text","text":"it''s \"ü\" 🐦","state":"done"}]},"after":"ci4IdB4zyAj57Itk","request":"1irqlp81haoqjswmney1gx3usu","key":"after-2um6upyn6u8vb-3y","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a636461646165643932633931663533646439643061366561383033346366306663336662646534303635303532626435353636373733653832653336626336663364343331353037653439306164653538616462613662303230396135656339373565306432326663336230386237393139323931666339323961396630333400626f64793d32396461656464376336653265363431666465386537323462653134636235380000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-40', 'kept:ai:tools', '2026-12-26 12:48:31.82+00', 4283173268292004455, 188, 'turn', 'ann', NULL, '{"message":{"parts":[{"type":"text","text":"remove"}],"id":"MejRZMByU43x6JkJ","role":"user"},"after":"answer-3i8nuj1150yizpgs5zf191pa0u","request":"1ygwf2s1frk4mw1p52kwo173kd28","key":"1ygwf2s1frk4mw1p52kwo173kd28","state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"tool-input-start","toolCallId":"remove","toolName":"remove","dynamic":false},{"type":"tool-input-delta","toolCallId":"remove","inputTextDelta":""},"{\"what\":\"nest\"}",{"type":"tool-input-available","toolCallId":"remove","toolName":"remove","input":{"what":"nest"}},{"type":"tool-approval-request","approvalId":"aitxt-hlJ2N6XUF16rQjeIJqqPTmEW","toolCallId":"remove"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"tool-calls"}]}', 1, '\x01aa016170693a623732663533393238643238356465616366653734326362663165326635613435396630643631313361306631656439616634623665393263333430393930623461366332326466366333376663326330363339643966666231336438306336393162366237393963346365316662393963336463393464626462323835333500626f64793d37376637383561396630303931626665303862373132616533643061633837360000000f', NULL);
INSERT INTO starling.messages VALUES ('2um6upyn6u8vb-41', 'kept:ai:tools', '2026-12-26 12:48:31.907+00', 4283173268292004455, 192, 'turn', 'ann', NULL, '{"message":{"id":"answer-1ygwf2s1frk4mw1p52kwo173kd28","metadata":{"state":"done"},"role":"assistant","parts":[{"type":"step-start"},{"type":"reasoning","id":"r","text":"thinking","state":"done"},{"type":"tool-remove","toolCallId":"remove","state":"approval-responded","input":{"what":"nest"},"approval":{"id":"aitxt-hlJ2N6XUF16rQjeIJqqPTmEW","approved":true}},{"type":"text","text":"it''s \"ü\" 🐦","state":"done"}]},"after":"MejRZMByU43x6JkJ","request":"11lcbkl1voqyto1cap68my7lpsg","key":"after-2um6upyn6u8vb-40","state":"done","items":[{"type":"start"},{"type":"tool-output-available","toolCallId":"remove","output":"removed","dynamic":false},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a303432346332636135636265343964616662356132646436643431303531663237363332373937353134366364646664333634643761326265656564663130633434376137623636653838336632346235643635666533633931653138333731613030373433313262383236366265636131663261663632623633396666613300626f64793d62383836363431323531656636366362366136613433383132653962636138360000000f', NULL);
INSERT INTO starling.outbox OVERRIDING SYSTEM VALUE VALUES ('909', 2, '4d47d6b2-9835-471d-8949-1ad0be7a4149', 'kept:outbox', 'message', 'shop', '"row 1"', NULL, NULL);
INSERT INTO starling.outbox OVERRIDING SYSTEM VALUE VALUES ('909', 3, '49002cc3-b5e1-4050-a6a7-2b647d90c132', 'kept:outbox', 'message', 'shop', '"row 2"', NULL, NULL);
INSERT INTO starling.owner VALUES ('default', true);
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (1, '00066388-da2f-c87b-f6db-868735defb20', '2026-12-26 12:48:07.531591+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670000ead29393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (2, '00066388-da30-9d1a-7c0d-7fe80e4d3d38', '2026-12-26 12:48:07.585199+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670100a1d39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (3, '00066388-da30-d09e-2272-a1cf3b683860', '2026-12-26 12:48:07.599774+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670200aed39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (4, '00066388-da30-fea6-6556-017e53bb984c', '2026-12-26 12:48:07.613616+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670300b9d39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (5, '00066388-da31-4947-4c78-e058de9f6b3e', '2026-12-26 12:48:07.629306+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670400cdd39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (6, '00066388-da31-7b39-086a-78b1be4ac171', '2026-12-26 12:48:07.646991+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670500d9d39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (7, '00066388-da31-c152-eec0-494a490e6aae', '2026-12-26 12:48:07.662913+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670600ebd39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (8, '00066388-da31-e311-21c0-f07be30fcfaa', '2026-12-26 12:48:07.668634+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670700f4d39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (9, '00066388-da31-f0a0-3e07-862adbae5533', '2026-12-26 12:48:07.672225+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670800f7d39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (10, '00066388-da32-0604-19b3-b719824140d1', '2026-12-26 12:48:07.678263+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670900fdd39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (11, '00066388-da32-b96a-215f-0471a26de292', '2026-12-26 12:48:07.723413+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670a00abd49393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (12, '00066388-da33-4056-66fe-d048d5d4161f', '2026-12-26 12:48:07.759327+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670b00cdd49393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (13, '00066388-da33-52d2-1c64-7060e992d035', '2026-12-26 12:48:07.769168+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670c00d2d49393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (14, '00066388-da33-8453-db9a-922a95ed92a3', '2026-12-26 12:48:07.781864+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670d00dfd49393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (15, '00066388-da33-c781-d5eb-b5affa7281b4', '2026-12-26 12:48:07.792682+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670e00f0d49393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (16, '00066388-da33-f212-c9ea-c66988f41f4d', '2026-12-26 12:48:07.803902+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a670f00fbd49393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (17, '00066388-da34-056b-8d48-41a978a3cefa', '2026-12-26 12:48:07.808486+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67100080d59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (18, '00066388-da34-3cbb-45b1-ca6a5a015450', '2026-12-26 12:48:07.831012+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a6711008ed59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (19, '00066388-da34-8ebd-f626-f2ce009f7151', '2026-12-26 12:48:07.857155+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671200a3d59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (20, '00066388-da34-fd42-f419-4002bc4175fc', '2026-12-26 12:48:07.872147+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671300bfd59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (21, '00066388-da35-1362-6f65-d303b3648a79', '2026-12-26 12:48:07.877585+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671400c5d59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (22, '00066388-da35-2d91-d72c-c95c5f919fc0', '2026-12-26 12:48:07.884328+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671500ccd59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (23, '00066388-da35-4d01-ab58-d0b90a5988f7', '2026-12-26 12:48:07.892402+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671600d4d59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (24, '00066388-da35-5bd5-67a4-f8bd259c84b0', '2026-12-26 12:48:07.897369+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671700d7d59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (25, '00066388-da35-8ea8-0c40-5c2c1667e3a5', '2026-12-26 12:48:07.913031+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671800e4d59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (26, '00066388-da35-b90c-6249-b5919bbeb250', '2026-12-26 12:48:07.92458+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671900efd59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (27, '00066388-da35-ffbf-2714-4b81dcae8e0a', '2026-12-26 12:48:07.938097+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671a0081d69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (28, '00066388-da36-29ca-b9a9-5f24aaba9ed3', '2026-12-26 12:48:07.950157+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671b008cd69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (29, '00066388-da36-42af-cea5-3891107ceab3', '2026-12-26 12:48:07.958916+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671c0092d69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (30, '00066388-da36-62b6-2ff1-864049694077', '2026-12-26 12:48:07.966269+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671d009bd69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (31, '00066388-da36-83a8-440e-84a021401565', '2026-12-26 12:48:07.972463+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671e00a3d69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (32, '00066388-da36-a4a9-70cf-c5d96f91fd21', '2026-12-26 12:48:07.981488+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a671f00acd69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (33, '00066388-da36-f0b5-dee9-ca566ba82294', '2026-12-26 12:48:08.00016+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672000bfd69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (34, '00066388-da37-3dc3-1848-69437f9607a1', '2026-12-26 12:48:08.019615+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672100d3d69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (35, '00066388-da37-61ef-26b7-afdf0fbb91b9', '2026-12-26 12:48:08.032477+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672200dcd69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (36, '00066388-da37-cbbb-8705-e2b9ccd93ec8', '2026-12-26 12:48:08.055894+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672300f7d69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (37, '00066388-da38-2f5d-92ea-9f618843c788', '2026-12-26 12:48:08.08175+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67240091d79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (38, '00066388-da38-7509-179c-e137e8e31018', '2026-12-26 12:48:08.099505+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672500a2d79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (39, '00066388-da38-979c-8e71-2d3659b20174', '2026-12-26 12:48:08.111441+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672600abd79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (40, '00066388-da38-df3c-a180-27264b151280', '2026-12-26 12:48:08.126573+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672700bed79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (41, '00066388-da39-0113-f1ac-b16b44e421cb', '2026-12-26 12:48:08.13894+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672800c6d79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (42, '00066388-da39-3299-69c9-7e491fba5fb3', '2026-12-26 12:48:08.147752+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672900d3d79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (43, '00066388-da39-4a25-0be8-0b1b9a328373', '2026-12-26 12:48:08.161316+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672a00d9d79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (44, '00066388-da39-a655-859b-24778115c5af', '2026-12-26 12:48:08.177375+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672b00f1d79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (45, '00066388-da39-d7bf-cf68-223e2dd15c5b', '2026-12-26 12:48:08.193288+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672c00fdd79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (46, '00066388-da3a-0c5b-7d36-ab86577ab7c3', '2026-12-26 12:48:08.21153+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672d008bd89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (47, '00066388-da3a-6b92-1b88-2e30393673df', '2026-12-26 12:48:08.232118+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672e00a3d89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (48, '00066388-da3a-8e57-34fd-27407674f533', '2026-12-26 12:48:08.236736+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a672f00acd89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (49, '00066388-da3a-9ef5-9043-2ba6ec1bbfaf', '2026-12-26 12:48:08.240982+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673000b0d89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (50, '00066388-da3a-f3ae-09f8-a39c5772cd3a', '2026-12-26 12:48:08.266992+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673100c6d89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (51, '00066388-da3b-1801-dc6a-1d73f2709a66', '2026-12-26 12:48:08.27253+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673200cfd89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (52, '00066388-da3b-2626-0b5a-a7029698ac8a', '2026-12-26 12:48:08.278938+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673300d3d89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (53, '00066388-da3b-491d-a044-0b453d68313a', '2026-12-26 12:48:08.284526+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673400dcd89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (54, '00066388-da3b-656a-361c-8cac4810856e', '2026-12-26 12:48:08.29273+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673500e3d89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (55, '00066388-da3b-84ac-5233-b7a2cfd04813', '2026-12-26 12:48:08.301381+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673600ebd89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (56, '00066388-da3b-97ed-df0e-a5feef4280d9', '2026-12-26 12:48:08.306912+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673700f0d89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (57, '00066388-da3b-bd8c-9953-fd184a32a844', '2026-12-26 12:48:08.314537+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673800fad89393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (58, '00066388-da3b-de1a-8330-a3c02d26422e', '2026-12-26 12:48:08.32273+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67390082d99393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (59, '00066388-da3c-38a2-7d56-38f5eb456a24', '2026-12-26 12:48:08.34621+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673a0099d99393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (60, '00066388-da3e-8eb8-3479-d345c34905c9', '2026-12-26 12:48:08.498922+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673b00dad99393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (61, '00066388-da3f-e55b-60e4-a07378cfd3d5', '2026-12-26 12:48:08.587052+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673c008adb9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (62, '00066388-da40-086f-a3f5-55a27aa17b2e', '2026-12-26 12:48:08.596506+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673d0093db9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (63, '00066388-da40-6583-f292-74be1cbc385b', '2026-12-26 12:48:08.624701+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673e00abdb9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (64, '00066388-da40-9147-66e8-a1e8f976cb36', '2026-12-26 12:48:08.630812+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a673f00b6db9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (65, '00066388-da40-e6fd-50cb-e84aade8e764', '2026-12-26 12:48:08.65295+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674000ccdb9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (66, '00066388-da41-4464-4500-2dc6a60e6b79', '2026-12-26 12:48:08.677361+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674100e4db9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (67, '00066388-da41-6912-f210-33431c269068', '2026-12-26 12:48:08.685951+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674200eddb9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (68, '00066388-da41-a776-3e1b-ecb5df9a5ea9', '2026-12-26 12:48:08.70194+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674300fddb9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (69, '00066388-da41-b497-4b20-7ccafc75badb', '2026-12-26 12:48:08.711759+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67440081dc9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (70, '00066388-da42-02c6-a650-908950c68ed4', '2026-12-26 12:48:08.731074+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a6745008bdc9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (71, '00066388-da42-339f-3144-e61ddfd4aedb', '2026-12-26 12:48:08.738806+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674600a1dc9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (72, '00066388-da42-5b7b-7dcd-77f84ed52511', '2026-12-26 12:48:08.750251+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674700abdc9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (73, '00066388-da42-8cc3-30d4-a38d3d1debad', '2026-12-26 12:48:08.762938+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674800b8dc9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (74, '00066388-da42-e0bb-3358-27b273c658d7', '2026-12-26 12:48:08.783932+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674900cddc9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (75, '00066388-da43-1ad2-b3fe-c79f5d6aca41', '2026-12-26 12:48:08.800428+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674a00dcdc9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (76, '00066388-da43-76a6-92b3-fd40364ebfe2', '2026-12-26 12:48:08.820563+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674b00f4dc9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (77, '00066388-da43-af75-a749-fea417b9736b', '2026-12-26 12:48:08.836208+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674c0082dd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (78, '00066388-da43-d3c6-49fb-40df5a946c3e', '2026-12-26 12:48:08.844516+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674d008cdd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (79, '00066388-da44-31c9-ebc0-1c7f5df19539', '2026-12-26 12:48:08.868711+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674e00a4dd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (80, '00066388-da44-6bbd-e9e2-ee98f3936471', '2026-12-26 12:48:08.886578+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a674f00b3dd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (81, '00066388-da44-b0a8-7371-d7fdcdaf5501', '2026-12-26 12:48:08.90342+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675000c4dd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (82, '00066388-da44-d355-949b-a57b8d816d65', '2026-12-26 12:48:08.914926+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675100cddd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (83, '00066388-da45-1053-5bed-5007aa61a808', '2026-12-26 12:48:08.925539+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675200dddd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (85, '00066388-da45-519d-b47d-6af74e114ce1', '2026-12-26 12:48:08.942158+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675400eddd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (86, '00066388-da45-8ab2-ebb6-00e7ac5218f0', '2026-12-26 12:48:08.95898+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675500fcdd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (87, '00066388-da45-c43e-cc2a-3303bf7628ea', '2026-12-26 12:48:08.975017+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a6756008bde9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (88, '00066388-da45-e624-8e2b-f7c1b1e607ae', '2026-12-26 12:48:08.982938+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67570093de9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (89, '00066388-da46-5b7e-7a38-8b46c639aa05', '2026-12-26 12:48:09.010216+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675800b2de9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (90, '00066388-da46-7c64-4664-9c59f4579d3b', '2026-12-26 12:48:09.022284+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675900bade9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (91, '00066388-da46-a182-4c8b-f34c66682d04', '2026-12-26 12:48:09.030948+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675a00c3de9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (92, '00066388-da46-bc38-2a45-35e514a17c14', '2026-12-26 12:48:09.038993+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675b00cade9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (93, '00066388-da46-ddc6-2f53-3d6350633ba7', '2026-12-26 12:48:09.043584+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675c00d3de9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (94, '00066388-da47-12d8-8bf3-49949d257118', '2026-12-26 12:48:09.058901+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675d00e0de9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (123, '00066388-da54-fcc4-864a-8fca8c6f09c8', '2026-12-26 12:48:09.968978+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677a00f0e59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (124, '00066388-da55-e9b4-f73b-997ff9118cd8', '2026-12-26 12:48:10.030815+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677b00ade69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (125, '00066388-da56-40b9-2e72-b8aa09e0329f', '2026-12-26 12:48:10.056324+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677c00c3e69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (126, '00066388-da56-7a69-e402-3c1b83e56920', '2026-12-26 12:48:10.066747+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677d00d2e69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (127, '00066388-da56-88b3-22f3-0a7eaf092218', '2026-12-26 12:48:10.074878+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677e00d6e69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (128, '00066388-da56-aff9-ec8c-07c5411ef3b9', '2026-12-26 12:48:10.083924+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677f00e0e69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (129, '00066388-da56-e305-aa44-6212fad5f8d8', '2026-12-26 12:48:10.09352+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67800100ede69393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (130, '00066388-da57-a6a2-180e-575c390ef507', '2026-12-26 12:48:10.14352+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a678101009fe79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (143, '00066388-db92-dc11-751c-e119f71b2e31', '2026-12-26 12:48:30.801093+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67970100d1889593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (84, '00066388-da45-3145-3230-e69e82dc7cdf', '2026-12-26 12:48:08.93398+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675300e5dd9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (95, '00066388-da47-3c41-b7b5-30b6cef7d2fd', '2026-12-26 12:48:09.069577+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675e00ebde9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (96, '00066388-da47-6a17-03a1-202f334949b0', '2026-12-26 12:48:09.085804+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a675f00f7de9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (97, '00066388-da47-b21a-2a28-431a6ee8a342', '2026-12-26 12:48:09.100266+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67600089df9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (98, '00066388-da47-ca7c-85d3-3462ade03337', '2026-12-26 12:48:09.114938+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a6761008fdf9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (99, '00066388-da48-2d43-7b61-c510fd79bc47', '2026-12-26 12:48:09.130922+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676200a9df9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (101, '00066388-da48-9ab2-c589-c5c24b24a65b', '2026-12-26 12:48:09.157497+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676400c5df9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (102, '00066388-da49-0695-9420-86df8629afa7', '2026-12-26 12:48:09.185074+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676500e0df9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (103, '00066388-da49-44e7-45f5-a4bbe219e137', '2026-12-26 12:48:09.201019+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676600f0df9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (110, '00066388-da4b-a0df-9b0c-34d66a62187b', '2026-12-26 12:48:09.355624+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676d008be19393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (111, '00066388-da4b-de74-38fd-34cc41d38c8a', '2026-12-26 12:48:09.374934+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676e009be19393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (112, '00066388-da4c-4bd3-0156-b08f7886d048', '2026-12-26 12:48:09.400836+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676f00b7e19393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (113, '00066388-da4c-b5cd-18f9-543ed8b484de', '2026-12-26 12:48:09.428128+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677000d2e19393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (114, '00066388-da4c-eb2a-4c62-2d836fe32e66', '2026-12-26 12:48:09.442913+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677100dfe19393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (115, '00066388-da4e-3015-a9f3-f02286a7d070', '2026-12-26 12:48:09.524595+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677200b3e29393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (116, '00066388-da4e-521a-48b6-a04979d848f0', '2026-12-26 12:48:09.532074+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677300bbe29393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (117, '00066388-da4e-ef00-b007-d88bca51e029', '2026-12-26 12:48:09.574945+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677400e4e29393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (118, '00066388-da4f-3b8d-d729-0d6290ad70ce', '2026-12-26 12:48:09.592746+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677500f7e29393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (119, '00066388-da4f-7044-a040-295bb8a17899', '2026-12-26 12:48:09.608528+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67760085e39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (120, '00066388-da50-8c16-1984-d85201062985', '2026-12-26 12:48:09.680123+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677700cde39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (131, '00066388-da58-cdf7-d77d-ac52a22b706c', '2026-12-26 12:48:10.222316+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67820100eae79393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (144, '00066388-db93-e668-063c-449a41f4c57f', '2026-12-26 12:48:30.869243+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a6798010093899593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (145, '00066388-db94-f90b-024d-743d5c75799e', '2026-12-26 12:48:30.939657+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a679b0100db899593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (146, '00066388-db95-112e-7170-b5885d1d76bc', '2026-12-26 12:48:30.948866+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a679c0100e1899593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (147, '00066388-db96-21dc-2918-3f03e80be68f', '2026-12-26 12:48:31.018958+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a679f0100a78a9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (148, '00066388-db96-4e24-e643-a9b9bd183e38', '2026-12-26 12:48:31.026922+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67a00100b28a9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (149, '00066388-db97-9939-f292-b27e4fd57e62', '2026-12-26 12:48:31.112493+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67a30100878b9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (150, '00066388-db98-5506-a244-2a2685fa2a12', '2026-12-26 12:48:31.159741+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67a40100b78b9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (151, '00066388-db99-6ee1-701a-23eed6ee2f92', '2026-12-26 12:48:31.231884+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67a70100ff8b9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (155, '00066388-db9c-19b0-7234-42e80fa272a5', '2026-12-26 12:48:31.406643+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67af0100ae8d9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (156, '00066388-db9c-5d13-f7fc-fd57adf62316', '2026-12-26 12:48:31.425768+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67b00100bf8d9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (158, '00066388-db9e-4f8b-6bf1-01fc11ad4dd0', '2026-12-26 12:48:31.55224+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67b40100bf8e9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (159, '00066388-dba0-6458-d96f-8b970539ba56', '2026-12-26 12:48:31.687919+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67b70100c78f9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (160, '00066388-dba0-f913-5afc-cc21727811c5', '2026-12-26 12:48:31.726252+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67b80100ed8f9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (161, '00066388-dba2-448b-8095-039a74fa78f9', '2026-12-26 12:48:31.810921+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67bb0100c2909593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (162, '00066388-dba2-6b10-1126-6cb61b203946', '2026-12-26 12:48:31.820704+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67bc0100cc909593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (163, '00066388-dba3-9a87-64a8-9fac58d6495a', '2026-12-26 12:48:31.898401+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67bf010090919593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (164, '00066388-dba3-be47-fa40-9aa0fc0da1e4', '2026-12-26 12:48:31.907636+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67c00100a3919593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (165, '00066388-dba4-c529-e8c3-3c63bc147097', '2026-12-26 12:48:31.977066+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67c30100e6919593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (168, '00066388-dbed-cc26-41be-8175860f57ce', '2026-12-26 12:48:36.761059+00', true, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67c7010098b79593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (100, '00066388-da48-413e-f0a6-33b2f8570fc8', '2026-12-26 12:48:09.139039+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676300aedf9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (104, '00066388-da49-6fe9-43f0-3dd6ccfcb6e7', '2026-12-26 12:48:09.211997+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676700fbdf9393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (105, '00066388-da49-b274-55fa-f832878820ab', '2026-12-26 12:48:09.247157+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a6768008ce09393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (106, '00066388-da4a-1eca-5cd4-702e844b92fc', '2026-12-26 12:48:09.271961+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676900a8e09393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (107, '00066388-da4a-8189-1a64-52a9b6f440fc', '2026-12-26 12:48:09.286451+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676a00c1e09393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (108, '00066388-da4a-f286-e95a-198713880b7d', '2026-12-26 12:48:09.311096+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676b00dee09393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (109, '00066388-da4b-2ceb-1f1f-f0bdce5a36c1', '2026-12-26 12:48:09.326209+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a676c00ede09393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (121, '00066388-da50-f509-9aa5-d829148b303b', '2026-12-26 12:48:09.70614+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677800e8e39393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (122, '00066388-da54-cb8e-dff4-6f06f4831efc', '2026-12-26 12:48:09.956549+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a677900e4e59393ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (133, '00066388-db21-f1ce-9f33-3f28c4b78993', '2026-12-26 12:48:23.403512+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67860100e8ce9493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (134, '00066388-db22-59b7-7502-830dabd03441', '2026-12-26 12:48:23.429693+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a6787010083cf9493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (135, '00066388-db24-8633-5918-5cbc0b70c697', '2026-12-26 12:48:23.571168+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a678a010091d09493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (136, '00066388-db25-a618-7eb0-0fd829a119ae', '2026-12-26 12:48:23.643876+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a678b0100dbd09493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (137, '00066388-db27-ca02-278d-925cabe7981f', '2026-12-26 12:48:23.786367+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a678e0100e7d19493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (138, '00066388-db36-bc54-d6d8-694db5fc15de', '2026-12-26 12:48:24.763655+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a678f0100bbd99493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (139, '00066388-db36-fc0d-8ace-b358b23259b7', '2026-12-26 12:48:24.779957+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67910100cbd99493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (132, '00066388-db1f-071e-c563-c86e9ad654fe', '2026-12-26 12:48:23.210654+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67830100a8cd9493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (140, '00066388-db44-4c98-7041-e091475b026e', '2026-12-26 12:48:25.652611+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67920100b4e09493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (141, '00066388-db44-943c-c18b-e90bed47b8e2', '2026-12-26 12:48:25.671204+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67940100c6e09493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (142, '00066388-db45-b24e-84a2-eab906809da8', '2026-12-26 12:48:25.74694+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a679501008fe19493ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (152, '00066388-db99-abe9-9c7d-4111da533a13', '2026-12-26 12:48:31.247841+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67a801008f8c9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (153, '00066388-db9a-c5ce-a139-7c21aa7f183a', '2026-12-26 12:48:31.320291+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67ab0100d78c9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (154, '00066388-db9a-e686-0405-cca434eecf15', '2026-12-26 12:48:31.328116+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67ac0100df8c9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (157, '00066388-db9d-cd9d-e171-fb1cacfccea7', '2026-12-26 12:48:31.518927+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67b301009e8e9593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (166, '00066388-dba5-6a54-c38f-5eaa2b63e255', '2026-12-26 12:48:32.017735+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67c4010090929593ab34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (167, '00066388-dba6-fd04-f93e-8010edbf1657', '2026-12-26 12:48:32.127636+00', false, '\x018cca39254cc158ec01448f1c9b1001959801bb70e364effe6a67c70100f7929593ab34');
INSERT INTO starling.reads VALUES ('bob', 'kept:short', '2um6upyn6u8vb-6', '2026-12-26 12:48:07.602+00', 4283173268292004455, 3);
INSERT INTO starling.reads VALUES ('bob', 'kept:long', '2um6upyn6u8vb-f', '2026-12-26 12:48:07.762+00', 4283173268292004455, 12);
INSERT INTO starling.reads VALUES ('bob', 'kept:thread', '2um6upyn6u8vb-3d', '2026-12-26 12:48:09.956+00', 4283173268292004455, 121);
SELECT pg_catalog.setval('starling.outbox_id_seq', 3, true);
SELECT pg_catalog.setval('starling.progress_n_seq', 168, true);
ALTER TABLE ONLY starling.changes
    ADD CONSTRAINT changes_pkey PRIMARY KEY (mid);
ALTER TABLE ONLY starling.expiry
    ADD CONSTRAINT expiry_pkey PRIMARY KEY (keep, since, id);
ALTER TABLE ONLY starling.format
    ADD CONSTRAINT format_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.gaps
    ADD CONSTRAINT gaps_pkey PRIMARY KEY (since);
ALTER TABLE ONLY starling.membership_changes
    ADD CONSTRAINT membership_changes_pkey PRIMARY KEY (added, id);
ALTER TABLE ONLY starling.membership_progress
    ADD CONSTRAINT membership_progress_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.memberships
    ADD CONSTRAINT memberships_pkey PRIMARY KEY (channel, member);
ALTER TABLE ONLY starling.messages
    ADD CONSTRAINT messages_pkey PRIMARY KEY (mid);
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
CREATE INDEX changes_at ON starling.changes USING btree (at);
CREATE INDEX changes_member ON starling.changes USING btree (member) WHERE (member IS NOT NULL);
CREATE INDEX memberships_member ON starling.memberships USING btree (member, channel);
CREATE INDEX messages_about ON starling.messages USING btree (about, channel, at, boot, number) WHERE (about IS NOT NULL);
CREATE INDEX messages_at ON starling.messages USING btree (at);
CREATE INDEX messages_channel ON starling.messages USING btree (channel, at, boot, number);
CREATE INDEX messages_main ON starling.messages USING btree (channel, at, boot, ((number - 0))) WHERE ((about IS NULL) AND (payload IS NOT NULL));
CREATE INDEX messages_main_deleted ON starling.messages USING btree (channel, at, boot, ((number - 0))) WHERE ((about IS NULL) AND (payload IS NULL));
CREATE INDEX messages_sender ON starling.messages USING btree (sender) WHERE (sender IS NOT NULL);
CREATE INDEX messages_undeleted ON starling.messages USING btree (channel, at, boot, ((number + 0))) WHERE (payload IS NOT NULL);
CREATE TRIGGER inserted AFTER INSERT ON starling.messages REFERENCING NEW TABLE AS added FOR EACH STATEMENT EXECUTE FUNCTION starling.note_old_messages();
ALTER TABLE starling.messages ENABLE ALWAYS TRIGGER inserted;
CREATE TRIGGER moved AFTER UPDATE OF at, channel ON starling.messages FOR EACH STATEMENT EXECUTE FUNCTION starling.note_old_messages();
REVOKE ALL ON FUNCTION starling.add_member(channel text, member text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.check_name(kind text, name text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.note_old_messages() FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload anyelement, sender text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload text, sender text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload anycompatible, sender text, info anyelement, about text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload anyelement, sender text, info text, about text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.publish(channel text, type text, payload text, sender text, info text, about text) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.remove_member(channel text, member text) FROM PUBLIC;
