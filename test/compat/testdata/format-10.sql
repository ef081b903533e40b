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
		total bigint;
		valid bigint;
		latest bigint;
		counted boolean;
	BEGIN
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
		INSERT INTO starling.memberships (channel, member) VALUES ($1, $2) ON CONFLICT DO NOTHING;
		IF NOT FOUND THEN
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
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
		BEGIN
			IF EXISTS (SELECT FROM starling.retention WHERE warned AND due > now() AND versions->0->>'hash' <> NEW.rules) THEN
				RAISE 'a shorter keep waits until the time in the table retention';
			END IF;
			RETURN NEW;
		END $$;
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
CREATE FUNCTION starling.gateway_all_drafts_0dfb5b62ba41(bigint, text[], name, OUT xid8, OUT bigint, OUT text, OUT integer, OUT integer) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT xid, id, mid::text, pg_column_size(payload), hashtext(channel) FROM starling.outbox WHERE xid >= '0' ORDER BY mid::text NOT IN (SELECT unnest($2::text[])),
		id <= (SELECT last_value FROM pg_sequences WHERE sequencename = 'outbox_id_seq' AND schemaname = $3), id LIMIT $1; END $_$;
COMMENT ON FUNCTION starling.gateway_all_drafts_0dfb5b62ba41(bigint, text[], name, OUT xid8, OUT bigint, OUT text, OUT integer, OUT integer) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_channels_3e00864b7f28(text[], bigint, OUT text[], OUT text[]) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT channels, roles FROM unnest($1::text[]) wanted (member), LATERAL (
		SELECT array_agg(channel) channels, array_agg(role) roles FROM (
			SELECT channel, role FROM starling.memberships s WHERE s.member = ANY (ARRAY[wanted.member])
			ORDER BY s.member, s.channel LIMIT $2
		) s
	) s; END $_$;
COMMENT ON FUNCTION starling.gateway_channels_3e00864b7f28(text[], bigint, OUT text[], OUT text[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_check_62588275d90e(uuid, text, OUT text, OUT boolean, OUT boolean, OUT uuid, OUT bytea, OUT boolean, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT extract(epoch FROM pg_postmaster_start_time())::text, pg_is_in_recovery(), ($1::uuid IS NULL OR coalesce(
		(SELECT token = $1 FROM starling.progress WHERE token <= $1 ORDER BY token DESC LIMIT 1),
		EXISTS (SELECT FROM starling.progress ORDER BY n OFFSET 512))),
			other.token, other.logs, other.clean IS true, pg_current_snapshot()::text || to_hex(hashtextextended(concat(pg_postmaster_start_time(), current_database()), 0))
		FROM (SELECT) one LEFT JOIN (
			SELECT * FROM starling.progress WHERE n = ANY (ARRAY(
				SELECT max(n) FROM starling.progress WHERE right(token::text, 8) <> $2
					AND n > (SELECT max(n) FROM starling.progress) - 1280 GROUP BY right(token::text, 8)
			)) ORDER BY n DESC LIMIT 64
		) other ON true; END $_$;
COMMENT ON FUNCTION starling.gateway_check_62588275d90e(uuid, text, OUT text, OUT boolean, OUT boolean, OUT uuid, OUT bytea, OUT boolean, OUT text) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_count_related_c2ee91601257(text, text[], text[], bigint[], bigint[], bytea[], timestamp with time zone[], interval, OUT json, OUT text[]) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH omitted AS MATERIALIZED (
		SELECT $2::text[] || ARRAY(
			SELECT coalesce((SELECT k.mid FROM starling.keys k WHERE k.hash = t.hash
				AND least(k.at, (SELECT at FROM starling.messages WHERE mid = k.mid)) > t.at - $8::interval AND k.at < t.at + $8), '')
			FROM unnest($6::bytea[], $7::timestamptz[]) t (hash, at)) AS ids)
	SELECT counts, mids
	FROM unnest($3::text[], $4::bigint[], $5::bigint[]) r (mid, most, wanted), LATERAL (
		WITH RECURSIVE latest AS MATERIALIZED (
			SELECT m.mid, type FROM starling.messages m WHERE about = ANY (ARRAY[r.mid]) AND channel = $1 AND payload IS NOT NULL
		AND m.mid <> ALL ((TABLE omitted)::text[])
			ORDER BY about DESC, at DESC, boot DESC, number DESC LIMIT r.most),
		types (name, nth) AS (
			SELECT '' COLLATE "C", 0
			UNION ALL
			SELECT (SELECT type COLLATE "C" FROM starling.messages m WHERE about = ANY (ARRAY[r.mid]) AND channel = $1 AND payload IS NOT NULL
		AND m.mid <> ALL ((TABLE omitted)::text[]) AND type <> '' AND type COLLATE "C" > name
				ORDER BY about, type COLLATE "C" LIMIT 1), nth + 1
			FROM types WHERE name IS NOT NULL AND nth < r.most)
		SELECT CASE WHEN (SELECT count(*) FROM latest) < r.most
			THEN (SELECT json_object_agg(type, n) FROM (SELECT type, count(*) n FROM latest GROUP BY type) few)
			ELSE (SELECT json_object_agg(name, (SELECT count(*) FROM (
					SELECT FROM starling.messages m WHERE about = ANY (ARRAY[r.mid]) AND channel = $1 AND payload IS NOT NULL
		AND m.mid <> ALL ((TABLE omitted)::text[]) AND type <> '' AND type COLLATE "C" BETWEEN name AND name
					ORDER BY about, type COLLATE "C" LIMIT r.most) many))
				FROM types WHERE name <> '') END counts,
			ARRAY(SELECT mid FROM latest LIMIT r.wanted) mids
	) c; END $_$;
COMMENT ON FUNCTION starling.gateway_count_related_c2ee91601257(text, text[], text[], bigint[], bigint[], bytea[], timestamp with time zone[], interval, OUT json, OUT text[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_count_unread_de0e0f4d45cb(text[], text[], timestamp with time zone[], bigint[], bigint[], timestamp with time zone[], bigint[], bigint[], bigint[], OUT bigint, OUT bigint, OUT bigint, OUT bigint) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT counted, scanned, coalesce(newest_boot, 0), coalesce(newest_number, 0)
	FROM unnest($2::text[], $3::timestamptz[], $4::bigint[], $5::bigint[], $6::timestamptz[], $7::bigint[], $8::bigint[],
		$9::bigint[], $1::text[]) r(channel, at, boot, number, until, until_boot, until_number, most, member),
	LATERAL (WITH latest AS MATERIALIZED (
		SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (
			SELECT sender, m.boot, m.number FROM starling.messages m
			WHERE m.channel = ANY (ARRAY[r.channel]) AND m.at BETWEEN r.at AND r.until
				AND ((m.at, m.boot, m.number) > (r.at, r.boot, r.number)
					AND (m.at, m.boot, m.number) < (r.until, r.until_boot, r.until_number)) IS true
				AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1000
		) m)
	SELECT count(*) counted,
		CASE WHEN count(*) < r.most THEN (SELECT count(*) FROM latest) ELSE coalesce(max(n), 0) END scanned,
		(SELECT boot FROM latest LIMIT 1) newest_boot, (SELECT number FROM latest LIMIT 1) newest_number
	FROM (SELECT n FROM latest WHERE sender IS DISTINCT FROM r.member LIMIT r.most) found) c; END $_$;
COMMENT ON FUNCTION starling.gateway_count_unread_de0e0f4d45cb(text[], text[], timestamp with time zone[], bigint[], bigint[], timestamp with time zone[], bigint[], bigint[], bigint[], OUT bigint, OUT bigint, OUT bigint, OUT bigint) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_find_7b5902241c39(text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload FROM starling.messages m
		WHERE mid = coalesce((SELECT original FROM starling.copies c WHERE c.mid = $1
		AND NOT EXISTS (SELECT FROM starling.messages own WHERE own.mid = c.mid)), $1) AND (channel = $2) IS true; END $_$;
COMMENT ON FUNCTION starling.gateway_find_7b5902241c39(text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_find_reads_0cd6b1d986ca(text[], text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT timestamp with time zone, OUT bigint) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), s.member, s.channel,
		(SELECT caught_up FROM starling.memberships m WHERE m.member = s.member AND m.channel = s.channel), n
	FROM unnest($1::text[], $2::text[]) WITH ORDINALITY s (member, channel, n)
	LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true; END $_$;
COMMENT ON FUNCTION starling.gateway_find_reads_0cd6b1d986ca(text[], text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT timestamp with time zone, OUT bigint) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_inboxes_1862d859fc12(text[], integer[], integer[], timestamp with time zone[], text[], integer[], text[], bigint, bigint, boolean[], OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT boolean, OUT timestamp with time zone, OUT text, OUT timestamp with time zone, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT json, OUT bigint, OUT bigint) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT q.n, r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), m.role, m.data, m.muted, m.is_hidden, m.caught_up,
		m.channel, m.ts, m.at, m.boot, coalesce(m.number, 0), coalesce(m.mid, ''), coalesce(m.type, ''),
	coalesce(m.sender, ''), coalesce(m.info::text, ''), coalesce(m.rev, 0), m.extra, CASE WHEN fits THEN payload END, counted, scanned
	FROM unnest($1::text[], $2::int[], $3::int[], $4::timestamptz[], $5::text[], $6::int[], $10::boolean[])
		WITH ORDINALITY q (member, first, last, at, channel, most, with_hidden, n), LATERAL (
		SELECT *, sum(pg_column_size(payload)) OVER (ROWS UNBOUNDED PRECEDING) - pg_column_size(payload) < $8 AS fits FROM (
			SELECT s.*, greatest(s.since, m.at) AS ts, m.*
			FROM unnest(($7::text[])[q.first:q.last]) c (channel), LATERAL (
				SELECT channel, since, role, data, muted, caught_up, CASE WHEN s.hidden IS NULL THEN false ELSE (
	SELECT true FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) IS NULL END is_hidden
				FROM starling.memberships s WHERE s.member = q.member AND s.channel = c.channel LIMIT 1
			) s LEFT JOIN LATERAL (
				SELECT at, boot, number, mid, type, sender, info, rev, extra, payload FROM starling.messages m
				WHERE m.channel = ANY (ARRAY[s.channel]) AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
			) m ON true
			WHERE (greatest(s.since, m.at), q.channel) < (q.at, s.channel) AND (q.with_hidden OR NOT is_hidden)
			ORDER BY ts DESC, s.channel LIMIT q.most
		) m
	) m LEFT JOIN LATERAL (
		SELECT * FROM starling.reads r WHERE r.member = q.member AND r.channel = m.channel LIMIT 1
	) r ON true, LATERAL (
		SELECT c.counted, c.scanned FROM (VALUES (
			m.channel, greatest(r.at, m.caught_up, '-infinity'),
			CASE WHEN m.caught_up >= r.at THEN NULL ELSE r.boot END, r.number, -- NULL excludes the whole millisecond
			CASE WHEN r.mid IS DISTINCT FROM m.mid THEN m.at END, m.boot, m.number + 1, $9::bigint, q.member
		)) r (channel, at, boot, number, until, until_boot, until_number, most, member), LATERAL (WITH latest AS MATERIALIZED (
		SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (
			SELECT sender, m.boot, m.number FROM starling.messages m
			WHERE m.channel = ANY (ARRAY[r.channel]) AND m.at BETWEEN r.at AND r.until
				AND ((m.at, m.boot, m.number) > (r.at, r.boot, r.number)
					AND (m.at, m.boot, m.number) < (r.until, r.until_boot, r.until_number)) IS true
				AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1000
		) m)
	SELECT count(*) counted,
		CASE WHEN count(*) < r.most THEN (SELECT count(*) FROM latest) ELSE coalesce(max(n), 0) END scanned,
		(SELECT boot FROM latest LIMIT 1) newest_boot, (SELECT number FROM latest LIMIT 1) newest_number
	FROM (SELECT n FROM latest WHERE sender IS DISTINCT FROM r.member LIMIT r.most) found) c
	) c; END $_$;
COMMENT ON FUNCTION starling.gateway_inboxes_1862d859fc12(text[], integer[], integer[], timestamp with time zone[], text[], integer[], text[], bigint, bigint, boolean[], OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT boolean, OUT timestamp with time zone, OUT text, OUT timestamp with time zone, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT json, OUT bigint, OUT bigint) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_keyed_rows_8d4c6c43fc90(timestamp with time zone, timestamp with time zone, bigint, bytea[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_nestloop TO 'off'
    SET enable_hashjoin TO 'on'
    SET enable_sort TO 'on'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, NULL::json FROM (
		SELECT * FROM starling.messages WHERE at > $1 AND at < $2 ORDER BY at LIMIT $3
	) m WHERE (substr(extra, 1, CASE WHEN get_byte(extra, 1) < 128 THEN 2 + get_byte(extra, 1)
		ELSE get_byte(extra, 1) - 125 + 128 * get_byte(extra, 2) END) IN (SELECT unnest($4::bytea[]))) IS true; END $_$;
COMMENT ON FUNCTION starling.gateway_keyed_rows_8d4c6c43fc90(timestamp with time zone, timestamp with time zone, bigint, bytea[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_last_changes_d547b509c7d4(text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT at, boot, number, given.mid FROM unnest($1::text[]) given (mid), LATERAL (
		SELECT at, boot, number FROM starling.changes last WHERE last.mid = coalesce((SELECT original FROM starling.copies c WHERE c.mid = given.mid
		AND NOT EXISTS (SELECT FROM starling.messages own WHERE own.mid = c.mid)), given.mid) LIMIT 1) found; END $_$;
COMMENT ON FUNCTION starling.gateway_last_changes_d547b509c7d4(text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_members_2e0c06addcfc(text, text, bigint, boolean, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), s.role, CASE WHEN $4::boolean THEN s.data END, s.muted AND $4, s.member
	FROM starling.memberships s LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true
	WHERE s.channel = ANY (ARRAY[$1]) AND s.member > $2 ORDER BY s.channel, s.member LIMIT $3; END $_$;
COMMENT ON FUNCTION starling.gateway_members_2e0c06addcfc(text, text, bigint, boolean, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT text) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_membership_changes_6f710db037a1(boolean[], uuid[], uuid[], bigint, OUT bigint, OUT bigint[], OUT uuid[], OUT text[], OUT text[], OUT boolean[]) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT coalesce((SELECT changes FROM starling.membership_progress), 0),
		array_agg(n), array_agg(id), array_agg(channel), array_agg(member), array_agg(private)
	FROM unnest($1::boolean[], $2::uuid[], $3::uuid[]) WITH ORDINALITY s (added, after, last, n), LATERAL (
		SELECT id, channel, member, private FROM starling.membership_changes c
		WHERE c.added = s.added AND c.id > s.after AND c.id <= s.last ORDER BY c.id LIMIT $4
	) c; END $_$;
COMMENT ON FUNCTION starling.gateway_membership_changes_6f710db037a1(boolean[], uuid[], uuid[], bigint, OUT bigint, OUT bigint[], OUT uuid[], OUT text[], OUT text[], OUT boolean[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_new_drafts_33eaff75f36f(bigint, text, OUT xid8, OUT bigint, OUT text, OUT integer, OUT integer) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT xid, id, mid::text, pg_column_size(payload), hashtext(channel) FROM starling.outbox WHERE xid >= pg_snapshot_xmax($2::text::pg_snapshot)
		OR xid = ANY (ARRAY(SELECT pg_snapshot_xip($2::text::pg_snapshot))) ORDER BY id LIMIT $1; END $_$;
COMMENT ON FUNCTION starling.gateway_new_drafts_33eaff75f36f(bigint, text, OUT xid8, OUT bigint, OUT text, OUT integer, OUT integer) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_other_ids_59604cff3927(text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT at, boot, number, mid, asked FROM unnest($1::text[]) asked, LATERAL (
			SELECT coalesce((SELECT original FROM starling.copies c WHERE c.mid = asked
		AND NOT EXISTS (SELECT FROM starling.messages own WHERE own.mid = c.mid)), asked) OFFSET 0
		) its (row), LATERAL (
			SELECT at, boot, number, mid FROM starling.messages WHERE mid = its.row
			UNION ALL SELECT at, hashtextextended(mid, 0), 0, mid FROM starling.copies WHERE original = its.row
		) other WHERE mid <> asked; END $_$;
COMMENT ON FUNCTION starling.gateway_other_ids_59604cff3927(text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_239637bb6268(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE (channel, at, boot, number + 0) < ($6, p.at, p.boot, p.number) AND channel >= $6 AND payload IS NOT NULL
			ORDER BY channel DESC, at DESC, boot DESC, number + 0 DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_239637bb6268(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_52730f84ea76(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE about = ANY (ARRAY[coalesce((SELECT original FROM starling.copies c WHERE c.mid = $7
		AND NOT EXISTS (SELECT FROM starling.messages own WHERE own.mid = c.mid)), $7)]) AND channel = $6
			AND (at, boot, number) < (p.at, p.boot, p.number)
			AND payload IS NOT NULL ORDER BY about DESC, at DESC, boot DESC, number DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_52730f84ea76(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_5900020a1558(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE (channel, at, boot, number) < ($6, p.at, p.boot, p.number) AND channel >= $6 AND true
			ORDER BY channel DESC, at DESC, boot DESC, number DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_5900020a1558(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_79b8c7fc1b02(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE (channel, at, boot, number - 0) > ($6, p.at, p.boot, p.number) AND channel <= $6 AND about IS NULL AND payload IS NOT NULL
			ORDER BY channel ASC, at ASC, boot ASC, number - 0 ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_79b8c7fc1b02(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_7f7844f30099(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE (channel, at, boot, number + 0) > ($6, p.at, p.boot, p.number) AND channel <= $6 AND payload IS NOT NULL
			ORDER BY channel ASC, at ASC, boot ASC, number + 0 ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_7f7844f30099(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_981237c56dc7(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE about = ANY (ARRAY[coalesce((SELECT original FROM starling.copies c WHERE c.mid = $7
		AND NOT EXISTS (SELECT FROM starling.messages own WHERE own.mid = c.mid)), $7)]) AND channel = $6
			AND (at, boot, number) > (p.at, p.boot, p.number)
			AND true ORDER BY about ASC, at ASC, boot ASC, number ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_981237c56dc7(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_9f88716da307(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE mid = ANY (ARRAY[(SELECT mid FROM starling.messages WHERE (channel, at, boot, number - 0) > ($6, p.at, p.boot, p.number) AND channel <= $6 AND about IS NULL AND payload IS NOT NULL
			ORDER BY channel ASC, at ASC, boot ASC, number - 0 ASC LIMIT 1),
			(SELECT mid FROM starling.messages WHERE (channel, at, boot, number - 0) > ($6, p.at, p.boot, p.number) AND channel <= $6 AND about IS NULL AND payload IS NULL
			ORDER BY channel ASC, at ASC, boot ASC, number - 0 ASC LIMIT 1)]) ORDER BY (at, boot, number) ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_9f88716da307(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_ad14fc3bef3a(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE (channel, at, boot, number - 0) < ($6, p.at, p.boot, p.number) AND channel >= $6 AND about IS NULL AND payload IS NOT NULL
			ORDER BY channel DESC, at DESC, boot DESC, number - 0 DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_ad14fc3bef3a(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_d1b25e67cda1(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE mid = ANY (ARRAY[(SELECT mid FROM starling.messages WHERE (channel, at, boot, number - 0) < ($6, p.at, p.boot, p.number) AND channel >= $6 AND about IS NULL AND payload IS NOT NULL
			ORDER BY channel DESC, at DESC, boot DESC, number - 0 DESC LIMIT 1),
			(SELECT mid FROM starling.messages WHERE (channel, at, boot, number - 0) < ($6, p.at, p.boot, p.number) AND channel >= $6 AND about IS NULL AND payload IS NULL
			ORDER BY channel DESC, at DESC, boot DESC, number - 0 DESC LIMIT 1)]) ORDER BY (at, boot, number) DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_d1b25e67cda1(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_d3f9add02f81(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE about = ANY (ARRAY[coalesce((SELECT original FROM starling.copies c WHERE c.mid = $7
		AND NOT EXISTS (SELECT FROM starling.messages own WHERE own.mid = c.mid)), $7)]) AND channel = $6
			AND (at, boot, number) > (p.at, p.boot, p.number)
			AND payload IS NOT NULL ORDER BY about ASC, at ASC, boot ASC, number ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_d3f9add02f81(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_ee9586c252e5(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE about = ANY (ARRAY[coalesce((SELECT original FROM starling.copies c WHERE c.mid = $7
		AND NOT EXISTS (SELECT FROM starling.messages own WHERE own.mid = c.mid)), $7)]) AND channel = $6
			AND (at, boot, number) < (p.at, p.boot, p.number)
			AND true ORDER BY about DESC, at DESC, boot DESC, number DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_ee9586c252e5(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_eef64a3e5508(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE (channel, at, boot, number) > ($6, p.at, p.boot, p.number) AND channel <= $6 AND true
			ORDER BY channel ASC, at ASC, boot ASC, number ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_eef64a3e5508(timestamp with time zone, bigint, bigint, bigint, bigint, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_ranks_20dd26b5d85b(text, bigint, OUT text, OUT timestamp with time zone, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT s.channel, greatest(s.since, (
		SELECT m.at FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
	)), s.role, CASE WHEN s.hidden IS NULL THEN false ELSE (
	SELECT true FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) IS NULL END
	FROM starling.memberships s WHERE s.member = ANY (ARRAY[$1]) ORDER BY s.member, s.channel LIMIT $2; END $_$;
COMMENT ON FUNCTION starling.gateway_ranks_20dd26b5d85b(text, bigint, OUT text, OUT timestamp with time zone, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_read_drafts_73e3f24fb9cc(xid8[], bigint[], text[], OUT bigint, OUT text, OUT text, OUT text, OUT json, OUT json, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT n, channel, type, coalesce(sender, ''), payload, info, coalesce(about, ''),
		(SELECT true FROM starling.messages m WHERE m.mid = d.mid) IS NOT NULL
		FROM starling.outbox o, unnest($1::xid8[], $2::bigint[], $3::text[]) WITH ORDINALITY d (xid, id, mid, n)
		WHERE o.xid = ANY (ARRAY[d.xid]) AND o.id = d.id AND o.mid::text = d.mid ORDER BY n; END $_$;
COMMENT ON FUNCTION starling.gateway_read_drafts_73e3f24fb9cc(xid8[], bigint[], text[], OUT bigint, OUT text, OUT text, OUT text, OUT json, OUT json, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_related_8641454f78c4(timestamp with time zone, bigint, bigint, bigint, bigint, text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE mid = ($6::text[])[p.n + 1] LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_related_8641454f78c4(timestamp with time zone, bigint, bigint, bigint, bigint, text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_roles_a0b2ade6c594(text[], text[], OUT bigint, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT n, role FROM unnest($1::text[], $2::text[]) WITH ORDINALITY wanted (channel, member, n),
	LATERAL (SELECT role FROM starling.memberships m
		WHERE m.channel = wanted.channel AND m.member = wanted.member LIMIT 1) m; END $_$;
COMMENT ON FUNCTION starling.gateway_roles_a0b2ade6c594(text[], text[], OUT bigint, OUT text) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_save_reads_0c2ff2f3630b(text[], text[], text[], timestamp with time zone[], bigint[], bigint[], timestamp with time zone, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH new AS MATERIALIZED (
		SELECT *, (SELECT r FROM starling.reads r WHERE r.member = new.member AND r.channel = new.channel) AS stored
		FROM unnest($1::text[], $2::text[], $3::text[], $4::timestamptz[], $5::bigint[], $6::bigint[])
			new (member, channel, mid, at, boot, number)
	), saved AS (
		INSERT INTO starling.reads AS r (member, channel, mid, at, boot, number)
		SELECT member, channel, mid, at, boot, number FROM new
		WHERE (((stored).at, (stored).boot, (stored).number) < (at, boot, number)) IS NOT false
			AND NOT (SELECT e.at >= $7 FROM starling.erasures e
		WHERE e.hash = sha256(convert_to(member, 'UTF8'))) IS true
		ON CONFLICT (member, channel) DO UPDATE
		SET mid = excluded.mid, at = excluded.at, boot = excluded.boot, number = excluded.number
		WHERE (r.at, r.boot, r.number) < (excluded.at, excluded.boot, excluded.number)
	)
	SELECT (stored).at, (stored).boot, (stored).number, member, channel, (stored).mid FROM new
	WHERE ((stored).at, (stored).boot, (stored).number) > (at, boot, number); END $_$;
COMMENT ON FUNCTION starling.gateway_save_reads_0c2ff2f3630b(text[], text[], text[], timestamp with time zone[], bigint[], bigint[], timestamp with time zone, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_totals_a64adafbb338(text[], integer[], integer[], integer[], text[], timestamp with time zone[], bigint[], bigint[], bigint) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT (SELECT count(*) FROM (
		SELECT FROM unnest(($5::text[])[q.first:q.last], ($6::timestamptz[])[q.first:q.last],
			($7::bigint[])[q.first:q.last], ($8::bigint[])[q.first:q.last]) c (channel, at, boot, number), LATERAL (
			SELECT member, channel, caught_up FROM starling.memberships s
			WHERE s.member = q.member AND s.channel = c.channel AND NOT muted AND NOT CASE WHEN s.hidden IS NULL THEN false ELSE (
	SELECT true FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) IS NULL END LIMIT 1
		) s LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true, LATERAL (
			SELECT FROM (
				SELECT sender FROM starling.messages m
				WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at >= greatest(c.at, r.at, s.caught_up + interval '1 ms')
					AND ((m.at, m.boot, m.number) > (r.at, r.boot, r.number)
						AND (m.at, m.boot, m.number) > (c.at, c.boot, c.number)) IS NOT false
					AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1000
			) m WHERE sender IS DISTINCT FROM q.member LIMIT $9
		) unread LIMIT q.most
	) unread) FROM unnest($1::text[], $2::int[], $3::int[], $4::int[]) q (member, first, last, most); END $_$;
COMMENT ON FUNCTION starling.gateway_totals_a64adafbb338(text[], integer[], integer[], integer[], text[], timestamp with time zone[], bigint[], bigint[], bigint) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_write_b1b9402e1ab9(uuid, bytea, boolean, uuid, text[], text[], timestamp with time zone[], bigint[], bigint[], text[], text[], json[], json[], bigint[], bytea[], text[], text[], bytea[], interval, boolean) RETURNS SETOF json
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_nestloop TO 'off'
    SET enable_hashjoin TO 'on'
    SET enable_sort TO 'on'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY 
WITH counter AS (
	SELECT CASE WHEN NOT has_sequence_privilege(s, 'UPDATE') THEN 0
		WHEN last > coalesce(pg_sequence_last_value(s), 0) THEN setval(s, last) END
	FROM (SELECT pg_get_serial_sequence('starling.progress', 'n')::regclass, max(n) FROM starling.progress) p (s, last)
), progress AS (
	INSERT INTO starling.progress (token, logs, clean) SELECT $1, $2, $3 FROM counter
	WHERE $1::uuid IS NOT NULL AND ($4::uuid IS NULL OR coalesce(
		(SELECT token = $4 FROM starling.progress WHERE token <= $4 ORDER BY token DESC LIMIT 1),
		EXISTS (SELECT FROM starling.progress ORDER BY n OFFSET 512)))
	RETURNING n
), allowed AS (
	SELECT FROM progress UNION ALL SELECT WHERE $1 IS NULL
), claims AS (
	INSERT INTO starling.keys AS k (hash, mid, at)
	SELECT DISTINCT ON (hash) hash, mid, at
	FROM unnest($18::bytea[], $5::text[], $7::timestamptz[]) new (hash, mid, at)
	WHERE EXISTS (TABLE allowed) AND hash IS NOT NULL ORDER BY hash, at, mid
	ON CONFLICT (hash) DO UPDATE SET (mid, at) = (
		SELECT CASE WHEN expired THEN excluded.mid ELSE k.mid END, CASE WHEN expired THEN excluded.at ELSE k.at END
		FROM (SELECT excluded.at >= least(k.at, (SELECT at FROM starling.messages WHERE mid = k.mid)) + $19::interval) owner (expired))
	RETURNING hash, mid, at
), copies AS MATERIALIZED (
	SELECT DISTINCT ON (mid) * FROM (
		SELECT new.mid, k.mid AS original, new.at FROM unnest($18, $5, $7) new (hash, mid, at) JOIN claims k USING (hash)
		WHERE new.mid <> k.mid AND new.at > k.at - $19 AND new.at < k.at + $19
		UNION ALL SELECT * FROM starling.copies WHERE mid = ANY ($5 || $17::text[])
	) c WHERE (SELECT true FROM starling.messages m WHERE m.mid = c.mid) IS NULL
), noted AS (
	INSERT INTO starling.copies SELECT * FROM copies ON CONFLICT DO NOTHING
), messages AS (
	INSERT INTO starling.messages AS m (mid, channel, at, boot, number, type, sender, info, payload, rev, extra, about)
	SELECT mid, channel, at, boot, number, type, nullif(sender, ''), info, payload, rev, extra,
		CASE WHEN about IN (SELECT mid FROM copies) THEN (SELECT original FROM copies c WHERE c.mid = about)
			ELSE nullif(about, '') END
	FROM unnest($5, $6::text[], $7, $8::bigint[], $9::bigint[], $10::text[],
		$11::text[], $12::json[], $13::json[], $14::bigint[], $15::bytea[], $17)
		new (mid, channel, at, boot, number, type, sender, info, payload, rev, extra, about)
	WHERE EXISTS (TABLE allowed) AND mid NOT IN (SELECT mid FROM copies) AND NOT (
		($20 OR (SELECT token <> $4 FROM starling.progress ORDER BY n DESC LIMIT 1) IS true)
		AND (SELECT e.at >= new.at FROM starling.erasures e
		WHERE e.hash = sha256(convert_to(sender, 'UTF8'))) IS true
		AND (SELECT true FROM starling.messages own WHERE own.mid = new.mid) IS NULL)
	ON CONFLICT (mid) DO UPDATE SET payload = excluded.payload,
		rev = CASE WHEN m.payload IS NOT NULL OR m.sender IS NOT NULL AND m.mid = ANY ($16::text[])
			THEN excluded.rev ELSE m.rev END,
		sender = CASE WHEN m.mid = ANY ($16) THEN NULL ELSE m.sender END,
		info = CASE WHEN excluded.payload IS NOT NULL THEN m.info END,
		extra = CASE WHEN m.mid = ANY ($16) AND (m.payload IS NOT NULL OR m.sender IS NOT NULL OR m.extra IS NULL)
			THEN excluded.extra ELSE m.extra END
	WHERE CASE WHEN excluded.payload IS NULL
		THEN m.payload IS NOT NULL OR m.sender IS NOT NULL OR excluded.sender IS NULL
		ELSE m.payload IS NOT NULL AND excluded.rev > 0
			AND (excluded.rev, excluded.payload::text COLLATE "C") >= (m.rev, m.payload::text COLLATE "C") END
	RETURNING mid
), old AS (
	DELETE FROM starling.progress
	WHERE (TABLE progress) % 256 = 0 AND n BETWEEN (TABLE progress) - 2048 AND (TABLE progress) - 1024
)
SELECT (SELECT json_object_agg(mid, original) FROM copies) FROM allowed; END $_$;
COMMENT ON FUNCTION starling.gateway_write_b1b9402e1ab9(uuid, bytea, boolean, uuid, text[], text[], timestamp with time zone[], bigint[], bigint[], text[], text[], json[], json[], bigint[], bytea[], text[], text[], bytea[], interval, boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_write_changes_19b1b6bb4aca(uuid, bytea, boolean, uuid, text[], text[], timestamp with time zone[], bigint[], bigint[], text[], text[], json[], json[], bigint[], bytea[], text[], text[], bytea[], interval, boolean, text[], timestamp with time zone[], bigint[], bigint[], text[], timestamp with time zone[], timestamp with time zone[], text[]) RETURNS SETOF json
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_nestloop TO 'off'
    SET enable_hashjoin TO 'on'
    SET enable_sort TO 'on'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY 
WITH counter AS (
	SELECT CASE WHEN NOT has_sequence_privilege(s, 'UPDATE') THEN 0
		WHEN last > coalesce(pg_sequence_last_value(s), 0) THEN setval(s, last) END
	FROM (SELECT pg_get_serial_sequence('starling.progress', 'n')::regclass, max(n) FROM starling.progress) p (s, last)
), progress AS (
	INSERT INTO starling.progress (token, logs, clean) SELECT $1, $2, $3 FROM counter
	WHERE $1::uuid IS NOT NULL AND ($4::uuid IS NULL OR coalesce(
		(SELECT token = $4 FROM starling.progress WHERE token <= $4 ORDER BY token DESC LIMIT 1),
		EXISTS (SELECT FROM starling.progress ORDER BY n OFFSET 512)))
	RETURNING n
), allowed AS (
	SELECT FROM progress UNION ALL SELECT WHERE $1 IS NULL
), claims AS (
	INSERT INTO starling.keys AS k (hash, mid, at)
	SELECT DISTINCT ON (hash) hash, mid, at
	FROM unnest($18::bytea[], $5::text[], $7::timestamptz[]) new (hash, mid, at)
	WHERE EXISTS (TABLE allowed) AND hash IS NOT NULL ORDER BY hash, at, mid
	ON CONFLICT (hash) DO UPDATE SET (mid, at) = (
		SELECT CASE WHEN expired THEN excluded.mid ELSE k.mid END, CASE WHEN expired THEN excluded.at ELSE k.at END
		FROM (SELECT excluded.at >= least(k.at, (SELECT at FROM starling.messages WHERE mid = k.mid)) + $19::interval) owner (expired))
	RETURNING hash, mid, at
), copies AS MATERIALIZED (
	SELECT DISTINCT ON (mid) * FROM (
		SELECT new.mid, k.mid AS original, new.at FROM unnest($18, $5, $7) new (hash, mid, at) JOIN claims k USING (hash)
		WHERE new.mid <> k.mid AND new.at > k.at - $19 AND new.at < k.at + $19
		UNION ALL SELECT * FROM starling.copies WHERE mid = ANY ($5 || $17::text[])
	) c WHERE (SELECT true FROM starling.messages m WHERE m.mid = c.mid) IS NULL
), noted AS (
	INSERT INTO starling.copies SELECT * FROM copies ON CONFLICT DO NOTHING
), messages AS (
	INSERT INTO starling.messages AS m (mid, channel, at, boot, number, type, sender, info, payload, rev, extra, about)
	SELECT mid, channel, at, boot, number, type, nullif(sender, ''), info, payload, rev, extra,
		CASE WHEN about IN (SELECT mid FROM copies) THEN (SELECT original FROM copies c WHERE c.mid = about)
			ELSE nullif(about, '') END
	FROM unnest($5, $6::text[], $7, $8::bigint[], $9::bigint[], $10::text[],
		$11::text[], $12::json[], $13::json[], $14::bigint[], $15::bytea[], $17)
		new (mid, channel, at, boot, number, type, sender, info, payload, rev, extra, about)
	WHERE EXISTS (TABLE allowed) AND mid NOT IN (SELECT mid FROM copies) AND NOT (
		($20 OR (SELECT token <> $4 FROM starling.progress ORDER BY n DESC LIMIT 1) IS true)
		AND (SELECT e.at >= new.at FROM starling.erasures e
		WHERE e.hash = sha256(convert_to(sender, 'UTF8'))) IS true
		AND (SELECT true FROM starling.messages own WHERE own.mid = new.mid) IS NULL)
	ON CONFLICT (mid) DO UPDATE SET payload = excluded.payload,
		rev = CASE WHEN m.payload IS NOT NULL OR m.sender IS NOT NULL AND m.mid = ANY ($16::text[])
			THEN excluded.rev ELSE m.rev END,
		sender = CASE WHEN m.mid = ANY ($16) THEN NULL ELSE m.sender END,
		info = CASE WHEN excluded.payload IS NOT NULL THEN m.info END,
		extra = CASE WHEN m.mid = ANY ($16) AND (m.payload IS NOT NULL OR m.sender IS NOT NULL OR m.extra IS NULL)
			THEN excluded.extra ELSE m.extra END
	WHERE CASE WHEN excluded.payload IS NULL
		THEN m.payload IS NOT NULL OR m.sender IS NOT NULL OR excluded.sender IS NULL
		ELSE m.payload IS NOT NULL AND excluded.rev > 0
			AND (excluded.rev, excluded.payload::text COLLATE "C") >= (m.rev, m.payload::text COLLATE "C") END
	RETURNING mid
), openings AS (
	INSERT INTO starling.openings SELECT mid FROM unnest($28::text[]) mid WHERE mid IN (SELECT mid FROM messages)
	ON CONFLICT DO NOTHING
), changes AS (
	INSERT INTO starling.changes AS c (mid, at, boot, number, member)
	SELECT mid, at, boot, number, CASE WHEN NOT (SELECT e.at >= new.at FROM starling.erasures e
		WHERE e.hash = sha256(convert_to(member, 'UTF8'))) IS true THEN nullif(member, '') END
	FROM unnest($21::text[], $22::timestamptz[], $23::bigint[], $24::bigint[], $25::text[])
		new (mid, at, boot, number, member)
	WHERE mid IN (SELECT mid FROM messages)
	ON CONFLICT (mid) DO UPDATE
		SET at = excluded.at, boot = excluded.boot, number = excluded.number, member = excluded.member
		WHERE (c.boot, c.number) <> (excluded.boot, excluded.number) -- the member may have been erased
), gaps AS (
	INSERT INTO starling.gaps AS g (since, until)
	SELECT since, max(until) FROM unnest($26::timestamptz[], $27::timestamptz[]) new (since, until)
	WHERE EXISTS (TABLE progress) GROUP BY since
	ON CONFLICT (since) DO UPDATE SET until = greatest(g.until, excluded.until)
), old AS (
	DELETE FROM starling.progress
	WHERE (TABLE progress) % 256 = 0 AND n BETWEEN (TABLE progress) - 2048 AND (TABLE progress) - 1024
)
SELECT (SELECT json_object_agg(mid, original) FROM copies) FROM allowed; END $_$;
COMMENT ON FUNCTION starling.gateway_write_changes_19b1b6bb4aca(uuid, bytea, boolean, uuid, text[], text[], timestamp with time zone[], bigint[], bigint[], text[], text[], json[], json[], bigint[], bytea[], text[], text[], bytea[], interval, boolean, text[], timestamp with time zone[], bigint[], bigint[], text[], timestamp with time zone[], timestamp with time zone[], text[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_write_one_8e4b0977d267(uuid, bytea, boolean, uuid, text, text, timestamp with time zone, bigint, bigint, text, text, json, json, bytea, text, bytea) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY 
WITH usual AS (
	SELECT FROM (SELECT n, token FROM starling.progress ORDER BY n DESC LIMIT 1) last
	WHERE token = $4 AND (n + 1) % 256 <> 0
		AND NOT EXISTS (SELECT FROM starling.copies WHERE mid IN ($5, $15))
		AND CASE WHEN has_sequence_privilege(to_regclass('starling.progress_n_seq'), 'SELECT')
			THEN n = pg_sequence_last_value(to_regclass('starling.progress_n_seq')) ELSE true END
), claim AS (
	INSERT INTO starling.keys (hash, mid, at) SELECT $16::bytea, $5, $7 FROM usual WHERE $16 IS NOT NULL
	ON CONFLICT DO NOTHING RETURNING true
), allowed AS (
	SELECT FROM claim UNION ALL SELECT FROM usual WHERE $16 IS NULL
), message AS (
	INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, info, payload, rev, extra, about)
	SELECT $5, $6, $7, $8, $9, $10, nullif($11, ''), $12, $13, 0, $14, nullif($15, '') FROM allowed
	ON CONFLICT (mid) DO NOTHING
)
INSERT INTO starling.progress (token, logs, clean) SELECT $1, $2, $3 FROM allowed RETURNING true; END $_$;
COMMENT ON FUNCTION starling.gateway_write_one_8e4b0977d267(uuid, bytea, boolean, uuid, text, text, timestamp with time zone, bigint, bigint, text, text, json, json, bytea, text, bytea) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_written_3a4e2e53f9e6(uuid, text[], bytea[], timestamp with time zone[], interval, text[], OUT boolean, OUT text[]) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT ($1::uuid IS NULL OR coalesce(
		(SELECT token = $1 FROM starling.progress WHERE token <= $1 ORDER BY token DESC LIMIT 1),
		EXISTS (SELECT FROM starling.progress ORDER BY n OFFSET 512))), ARRAY(
		SELECT mid FROM unnest($2::text[], $3::bytea[], $4::timestamptz[], $6::text[]) t (mid, hash, at, sender)
		WHERE coalesce(
			(SELECT true FROM starling.messages m WHERE m.mid = t.mid),
			(SELECT true FROM starling.copies c WHERE c.mid = t.mid),
			(SELECT least(k.at, (SELECT at FROM starling.messages WHERE mid = k.mid)) > t.at - $5::interval AND k.at < t.at + $5
				FROM starling.keys k WHERE k.hash = t.hash)) OR (SELECT e.at >= t.at FROM starling.erasures e
		WHERE e.hash = sha256(convert_to(sender, 'UTF8'))) IS true); END $_$;
COMMENT ON FUNCTION starling.gateway_written_3a4e2e53f9e6(uuid, text[], bytea[], timestamp with time zone[], interval, text[], OUT boolean, OUT text[]) IS 'Only for gateways, which create it again if it is missing';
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
		FOR attempt IN 1..2 LOOP
			DELETE FROM starling.memberships m WHERE m.channel = $1 COLLATE "C" AND m.member = $2 COLLATE "C";
			EXIT WHEN FOUND;
			IF attempt = 2 THEN
				RETURN false;
			END IF;
			BEGIN
				PERFORM pg_advisory_xact_lock_shared(hashtextextended($1 COLLATE "C", hashtextextended($2 COLLATE "C", 7236832785617907812)));
				IF current_setting('transaction_isolation') IN ('repeatable read', 'serializable') THEN
					INSERT INTO starling.memberships (channel, member) VALUES ($1, $2) ON CONFLICT DO NOTHING;
				END IF;
				RAISE no_data_found;
			EXCEPTION WHEN no_data_found OR integrity_constraint_violation OR raise_exception THEN
			END;
		END LOOP;
		INSERT INTO starling.membership_changes (added, id, channel, member) VALUES (false, starling.next_change(), $1, $2);
		RETURN true;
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
CREATE TABLE starling.format (
    version bigint NOT NULL,
    needs bigint NOT NULL,
    cluster text NOT NULL,
    one boolean DEFAULT true NOT NULL,
    message_bytes bigint DEFAULT 65536 NOT NULL,
    CONSTRAINT format_one_check CHECK (one)
);
COMMENT ON TABLE starling.format IS 'Format 10';
CREATE TABLE starling.gaps (
    since timestamp(3) with time zone NOT NULL,
    until timestamp(3) with time zone NOT NULL
);
COMMENT ON TABLE starling.gaps IS 'Times in which messages may be missing';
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
    caught_up timestamp(3) with time zone
);
COMMENT ON TABLE starling.memberships IS 'Members of channels. Change it only with the functions';
COMMENT ON COLUMN starling.memberships.hidden IS 'The inbox leaves the channel out until it has a later message';
COMMENT ON COLUMN starling.memberships.caught_up IS 'Messages up to this time do not count as unread';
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
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-4', '2027-01-02 04:53:43.818+00', -1168519661160717033, 8, 'ann');
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-5', '2027-01-02 04:53:43.828+00', -1168519661160717033, 9, 'ann');
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-d', '2027-01-02 04:53:44.202+00', -1168519661160717033, 117, 'ann');
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-e', '2027-01-02 04:53:44.205+00', -1168519661160717033, 118, 'ann');
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-7', '2027-01-02 04:53:44.234+00', -1168519661160717033, 119, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-g', '2027-01-02 04:53:44.239+00', -1168519661160717033, 120, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3e', '2027-01-02 04:53:44.294+00', -1168519661160717033, 126, 'ann');
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3i', '2027-01-02 04:53:44.304+00', -1168519661160717033, 128, 'bob');
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3m', '2027-01-02 04:54:21.788+00', -1168519661160717033, 134, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3o', '2027-01-02 04:54:21.899+00', -1168519661160717033, 138, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3q', '2027-01-02 04:54:22.036+00', -1168519661160717033, 142, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3s', '2027-01-02 04:54:22.711+00', -1168519661160717033, 145, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3u', '2027-01-02 04:54:23.108+00', -1168519661160717033, 148, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3v', '2027-01-02 04:54:28.202+00', -1168519661160717033, 151, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3x', '2027-01-02 04:54:28.287+00', -1168519661160717033, 155, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-3z', '2027-01-02 04:54:28.369+00', -1168519661160717033, 159, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-41', '2027-01-02 04:54:28.449+00', -1168519661160717033, 163, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-43', '2027-01-02 04:54:28.527+00', -1168519661160717033, 167, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-45', '2027-01-02 04:54:28.604+00', -1168519661160717033, 171, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-47', '2027-01-02 04:54:28.676+00', -1168519661160717033, 175, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-49', '2027-01-02 04:54:28.752+00', -1168519661160717033, 179, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-4b', '2027-01-02 04:54:28.85+00', -1168519661160717033, 183, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-4d', '2027-01-02 04:54:28.939+00', -1168519661160717033, 187, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-4f', '2027-01-02 04:54:29.012+00', -1168519661160717033, 191, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-4h', '2027-01-02 04:54:29.1+00', -1168519661160717033, 195, NULL);
INSERT INTO starling.changes VALUES ('1p73av5i2w0lz-4j', '2027-01-02 04:54:29.205+00', -1168519661160717033, 199, 'ann');
INSERT INTO starling.erasures VALUES ('\x85262adf74518bbb70c7cb94cd6159d91669e5a81edf1efebd543eadbda9fa2b', '2027-01-02 04:53:44.227+00');
INSERT INTO starling.expiry VALUES (3153600000000000000, '4369-04-02 04:26:40+00 BC', NULL, 'retention', 'ed12047a-a711-4728-a9cc-8ed396bee36e');
INSERT INTO starling.format VALUES (10, 1, 'chat', true, 65536);
INSERT INTO starling.keys VALUES ('\x26b86f5952510f62dbaffdf7149553cf', '1p73av5i2w0lz-8', '2027-01-02 04:53:43.79+00');
INSERT INTO starling.keys VALUES ('\x2fa7403b922d095da724dbbc2802b9bb', '1p73av5i2w0lz-h', '2027-01-02 04:53:43.853+00');
INSERT INTO starling.keys VALUES ('\xb8207a557f6bbc76564a8cde60fbe7b1', '1p73av5i2w0lz-3m', '2027-01-02 04:54:21.626+00');
INSERT INTO starling.keys VALUES ('\xdfbb778f1786832d410598b7f20ec2b6', '1p73av5i2w0lz-3o', '2027-01-02 04:54:21.81+00');
INSERT INTO starling.keys VALUES ('\xbe555167456aff71b192c7b7d89a66c5', '1p73av5i2w0lz-3q', '2027-01-02 04:54:21.966+00');
INSERT INTO starling.keys VALUES ('\xf069ab77aae94237253b25edd03050fb', '1p73av5i2w0lz-3s', '2027-01-02 04:54:22.692+00');
INSERT INTO starling.keys VALUES ('\x4f319d4aea227b94ec66bf991881362c', '1p73av5i2w0lz-3u', '2027-01-02 04:54:23.099+00');
INSERT INTO starling.keys VALUES ('\x11621ba0ba5542a62faaa1bc38eeb38b', '1p73av5i2w0lz-3x', '2027-01-02 04:54:28.225+00');
INSERT INTO starling.keys VALUES ('\xb0cc8ef5114f150fc33264702b5a1fc9', '1p73av5i2w0lz-3z', '2027-01-02 04:54:28.3+00');
INSERT INTO starling.keys VALUES ('\xcffc264aa57a7455fe4fd0e9940cfa4e', '1p73av5i2w0lz-41', '2027-01-02 04:54:28.386+00');
INSERT INTO starling.keys VALUES ('\x6d899d0e7d1ea8071147935fd8d8bb27', '1p73av5i2w0lz-43', '2027-01-02 04:54:28.469+00');
INSERT INTO starling.keys VALUES ('\xcb0689b73d252ccc15de6ea539c067fd', '1p73av5i2w0lz-45', '2027-01-02 04:54:28.544+00');
INSERT INTO starling.keys VALUES ('\x3dbedb2dce796f0dcc7ef0ba650f8bdd', '1p73av5i2w0lz-47', '2027-01-02 04:54:28.612+00');
INSERT INTO starling.keys VALUES ('\x0e05df3d10eedbebca064d1977f707b7', '1p73av5i2w0lz-49', '2027-01-02 04:54:28.691+00');
INSERT INTO starling.keys VALUES ('\xb14ea84ef4bac72ea0a2795f2ebb7d1b', '1p73av5i2w0lz-4b', '2027-01-02 04:54:28.791+00');
INSERT INTO starling.keys VALUES ('\xe57408526e092ce31965e40f65c7bc0d', '1p73av5i2w0lz-4d', '2027-01-02 04:54:28.882+00');
INSERT INTO starling.keys VALUES ('\x44bdaa5b40be97732eb1ea71b107ec14', '1p73av5i2w0lz-4f', '2027-01-02 04:54:28.949+00');
INSERT INTO starling.keys VALUES ('\x81a8e8648beffb043e8dd03553fa94dd', '1p73av5i2w0lz-4h', '2027-01-02 04:54:29.037+00');
INSERT INTO starling.keys VALUES ('\xfc6b60f78d2b9f265adb05125d877cf0', '1p73av5i2w0lz-4j', '2027-01-02 04:54:29.122+00');
INSERT INTO starling.membership_progress VALUES (1776393090524799526, NULL, true);
INSERT INTO starling.memberships VALUES ('kept:thread', 'ann', '2027-01-02 04:53:44.261+00', 'member', NULL, false, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:thread', 'bob', '2027-01-02 04:53:44.267+00', 'member', NULL, false, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:long', 'bob', '2027-01-02 04:53:44.273+00', 'member', NULL, false, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:empty', 'bob', '2027-01-02 04:53:44.273+00', 'member', NULL, false, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:long', 'eve', '2027-01-02 04:53:44.274+00', 'member', NULL, false, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:empty', 'eve', '2027-01-02 04:53:44.274+00', 'member', NULL, false, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:thread', 'cy', '2027-01-02 04:54:30.241+00', 'moderator', NULL, false, NULL, '2027-01-02 04:53:45.016+00');
INSERT INTO starling.memberships VALUES ('kept:short', 'cy', '2027-01-02 04:54:30.246+00', 'member', '{"title":"ü 🐦"}', false, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:long', 'cy', '2027-01-02 04:54:30.249+00', 'member', NULL, true, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:empty', 'cy', '2027-01-02 04:54:30.253+00', 'member', NULL, false, '-infinity', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-6', 'kept:short', '2027-01-02 04:53:43.788+00', -1168519661160717033, 3, 'message', 'ann', '{"name":"name of ann"}', '"it''s \"ü\" \\ 🐦 \u0000"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-8', 'kept:short', '2027-01-02 04:53:43.79+00', -1168519661160717033, 5, 'message', 'bob', '{"name":"name of bob"}', '"with a key"', 0, '\x01016b0f31703733617635693277306c7a2d320000', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-9', 'kept:short', '2027-01-02 04:53:43.792+00', -1168519661160717033, 6, 'message', NULL, NULL, '"no author"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-4', 'kept:short', '2027-01-02 04:53:43.776+00', -1168519661160717033, 1, 'message', 'ann', '{"name":"name of ann"}', '"third"', 2, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-5', 'kept:short', '2027-01-02 04:53:43.781+00', -1168519661160717033, 2, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-f', 'kept:long', '2027-01-02 04:53:43.848+00', -1168519661160717033, 12, 'message', 'ann', '{"name":"name of ann"}', '"it''s \"ü\" \\ 🐦 \u0000"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-h', 'kept:long', '2027-01-02 04:53:43.853+00', -1168519661160717033, 14, 'message', 'bob', '{"name":"name of bob"}', '"with a key"', 0, '\x01016b0f31703733617635693277306c7a2d620000', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-i', 'kept:long', '2027-01-02 04:53:43.854+00', -1168519661160717033, 15, 'message', NULL, NULL, '"no author"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-j', 'kept:long', '2027-01-02 04:53:43.859+00', -1168519661160717033, 16, 'message', NULL, NULL, '"0"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-k', 'kept:long', '2027-01-02 04:53:43.86+00', -1168519661160717033, 17, 'message', NULL, NULL, '"1"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-l', 'kept:long', '2027-01-02 04:53:43.867+00', -1168519661160717033, 18, 'message', NULL, NULL, '"2"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-m', 'kept:long', '2027-01-02 04:53:43.868+00', -1168519661160717033, 19, 'message', NULL, NULL, '"3"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-n', 'kept:long', '2027-01-02 04:53:43.869+00', -1168519661160717033, 20, 'message', NULL, NULL, '"4"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-o', 'kept:long', '2027-01-02 04:53:43.872+00', -1168519661160717033, 21, 'message', NULL, NULL, '"5"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-p', 'kept:long', '2027-01-02 04:53:43.873+00', -1168519661160717033, 22, 'message', NULL, NULL, '"6"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-q', 'kept:long', '2027-01-02 04:53:43.876+00', -1168519661160717033, 23, 'message', NULL, NULL, '"7"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-r', 'kept:long', '2027-01-02 04:53:43.877+00', -1168519661160717033, 24, 'message', NULL, NULL, '"8"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-s', 'kept:long', '2027-01-02 04:53:43.877+00', -1168519661160717033, 25, 'message', NULL, NULL, '"9"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-t', 'kept:long', '2027-01-02 04:53:43.88+00', -1168519661160717033, 26, 'message', NULL, NULL, '"10"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-u', 'kept:long', '2027-01-02 04:53:43.881+00', -1168519661160717033, 27, 'message', NULL, NULL, '"11"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-v', 'kept:long', '2027-01-02 04:53:43.884+00', -1168519661160717033, 28, 'message', NULL, NULL, '"12"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-w', 'kept:long', '2027-01-02 04:53:43.892+00', -1168519661160717033, 29, 'message', NULL, NULL, '"13"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-x', 'kept:long', '2027-01-02 04:53:43.912+00', -1168519661160717033, 30, 'message', NULL, NULL, '"14"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-y', 'kept:long', '2027-01-02 04:53:43.925+00', -1168519661160717033, 31, 'message', NULL, NULL, '"15"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-z', 'kept:long', '2027-01-02 04:53:43.928+00', -1168519661160717033, 32, 'message', NULL, NULL, '"16"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-10', 'kept:long', '2027-01-02 04:53:43.929+00', -1168519661160717033, 33, 'message', NULL, NULL, '"17"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-11', 'kept:long', '2027-01-02 04:53:43.929+00', -1168519661160717033, 34, 'message', NULL, NULL, '"18"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-12', 'kept:long', '2027-01-02 04:53:43.932+00', -1168519661160717033, 35, 'message', NULL, NULL, '"19"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-13', 'kept:long', '2027-01-02 04:53:43.933+00', -1168519661160717033, 36, 'message', NULL, NULL, '"20"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-14', 'kept:long', '2027-01-02 04:53:43.935+00', -1168519661160717033, 37, 'message', NULL, NULL, '"21"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-15', 'kept:long', '2027-01-02 04:53:43.937+00', -1168519661160717033, 38, 'message', NULL, NULL, '"22"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-16', 'kept:long', '2027-01-02 04:53:43.94+00', -1168519661160717033, 39, 'message', NULL, NULL, '"23"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-17', 'kept:long', '2027-01-02 04:53:43.941+00', -1168519661160717033, 40, 'message', NULL, NULL, '"24"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-18', 'kept:long', '2027-01-02 04:53:43.948+00', -1168519661160717033, 41, 'message', NULL, NULL, '"25"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-19', 'kept:long', '2027-01-02 04:53:43.952+00', -1168519661160717033, 42, 'message', NULL, NULL, '"26"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1a', 'kept:long', '2027-01-02 04:53:43.959+00', -1168519661160717033, 43, 'message', NULL, NULL, '"27"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1b', 'kept:long', '2027-01-02 04:53:43.964+00', -1168519661160717033, 44, 'message', NULL, NULL, '"28"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1c', 'kept:long', '2027-01-02 04:53:43.965+00', -1168519661160717033, 45, 'message', NULL, NULL, '"29"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1d', 'kept:long', '2027-01-02 04:53:43.966+00', -1168519661160717033, 46, 'message', NULL, NULL, '"30"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1e', 'kept:long', '2027-01-02 04:53:43.967+00', -1168519661160717033, 47, 'message', NULL, NULL, '"31"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1f', 'kept:long', '2027-01-02 04:53:43.967+00', -1168519661160717033, 48, 'message', NULL, NULL, '"32"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1g', 'kept:long', '2027-01-02 04:53:43.972+00', -1168519661160717033, 49, 'message', NULL, NULL, '"33"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1h', 'kept:long', '2027-01-02 04:53:43.975+00', -1168519661160717033, 50, 'message', NULL, NULL, '"34"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1i', 'kept:long', '2027-01-02 04:53:43.984+00', -1168519661160717033, 51, 'message', NULL, NULL, '"35"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1j', 'kept:long', '2027-01-02 04:53:43.985+00', -1168519661160717033, 52, 'message', NULL, NULL, '"36"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1k', 'kept:long', '2027-01-02 04:53:43.985+00', -1168519661160717033, 53, 'message', NULL, NULL, '"37"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1l', 'kept:long', '2027-01-02 04:53:43.986+00', -1168519661160717033, 54, 'message', NULL, NULL, '"38"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1m', 'kept:long', '2027-01-02 04:53:43.987+00', -1168519661160717033, 55, 'message', NULL, NULL, '"39"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1n', 'kept:long', '2027-01-02 04:53:43.988+00', -1168519661160717033, 56, 'message', NULL, NULL, '"40"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1o', 'kept:long', '2027-01-02 04:53:43.989+00', -1168519661160717033, 57, 'message', NULL, NULL, '"41"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1p', 'kept:long', '2027-01-02 04:53:43.992+00', -1168519661160717033, 58, 'message', NULL, NULL, '"42"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1q', 'kept:long', '2027-01-02 04:53:43.992+00', -1168519661160717033, 59, 'message', NULL, NULL, '"43"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1r', 'kept:long', '2027-01-02 04:53:43.993+00', -1168519661160717033, 60, 'message', NULL, NULL, '"44"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1s', 'kept:long', '2027-01-02 04:53:43.996+00', -1168519661160717033, 61, 'message', NULL, NULL, '"45"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1t', 'kept:long', '2027-01-02 04:53:43.997+00', -1168519661160717033, 62, 'message', NULL, NULL, '"46"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1u', 'kept:long', '2027-01-02 04:53:43.998+00', -1168519661160717033, 63, 'message', NULL, NULL, '"47"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1v', 'kept:long', '2027-01-02 04:53:43.999+00', -1168519661160717033, 64, 'message', NULL, NULL, '"48"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1w', 'kept:long', '2027-01-02 04:53:44.004+00', -1168519661160717033, 65, 'message', NULL, NULL, '"49"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1x', 'kept:long', '2027-01-02 04:53:44.008+00', -1168519661160717033, 66, 'message', NULL, NULL, '"50"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-d', 'kept:long', '2027-01-02 04:53:43.845+00', -1168519661160717033, 10, 'message', 'ann', '{"name":"name of ann"}', '"third"', 2, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-e', 'kept:long', '2027-01-02 04:53:43.846+00', -1168519661160717033, 11, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-7', 'kept:short', '2027-01-02 04:53:43.789+00', -1168519661160717033, 4, 'message', NULL, NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-g', 'kept:long', '2027-01-02 04:53:43.851+00', -1168519661160717033, 13, 'message', NULL, NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1y', 'kept:long', '2027-01-02 04:53:44.009+00', -1168519661160717033, 67, 'message', NULL, NULL, '"51"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-1z', 'kept:long', '2027-01-02 04:53:44.013+00', -1168519661160717033, 68, 'message', NULL, NULL, '"52"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-20', 'kept:long', '2027-01-02 04:53:44.014+00', -1168519661160717033, 69, 'message', NULL, NULL, '"53"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-21', 'kept:long', '2027-01-02 04:53:44.015+00', -1168519661160717033, 70, 'message', NULL, NULL, '"54"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-22', 'kept:long', '2027-01-02 04:53:44.016+00', -1168519661160717033, 71, 'message', NULL, NULL, '"55"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-23', 'kept:long', '2027-01-02 04:53:44.02+00', -1168519661160717033, 72, 'message', NULL, NULL, '"56"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-24', 'kept:long', '2027-01-02 04:53:44.024+00', -1168519661160717033, 73, 'message', NULL, NULL, '"57"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-25', 'kept:long', '2027-01-02 04:53:44.028+00', -1168519661160717033, 74, 'message', NULL, NULL, '"58"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-26', 'kept:long', '2027-01-02 04:53:44.032+00', -1168519661160717033, 75, 'message', NULL, NULL, '"59"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-27', 'kept:long', '2027-01-02 04:53:44.033+00', -1168519661160717033, 76, 'message', NULL, NULL, '"60"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-28', 'kept:long', '2027-01-02 04:53:44.034+00', -1168519661160717033, 77, 'message', NULL, NULL, '"61"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-29', 'kept:long', '2027-01-02 04:53:44.036+00', -1168519661160717033, 78, 'message', NULL, NULL, '"62"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2a', 'kept:long', '2027-01-02 04:53:44.046+00', -1168519661160717033, 79, 'message', NULL, NULL, '"63"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2b', 'kept:long', '2027-01-02 04:53:44.048+00', -1168519661160717033, 80, 'message', NULL, NULL, '"64"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2c', 'kept:long', '2027-01-02 04:53:44.048+00', -1168519661160717033, 81, 'message', NULL, NULL, '"65"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2d', 'kept:long', '2027-01-02 04:53:44.052+00', -1168519661160717033, 82, 'message', NULL, NULL, '"66"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2e', 'kept:long', '2027-01-02 04:53:44.052+00', -1168519661160717033, 83, 'message', NULL, NULL, '"67"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2f', 'kept:long', '2027-01-02 04:53:44.056+00', -1168519661160717033, 84, 'message', NULL, NULL, '"68"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2g', 'kept:long', '2027-01-02 04:53:44.064+00', -1168519661160717033, 85, 'message', NULL, NULL, '"69"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2h', 'kept:long', '2027-01-02 04:53:44.064+00', -1168519661160717033, 86, 'message', NULL, NULL, '"70"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2i', 'kept:long', '2027-01-02 04:53:44.065+00', -1168519661160717033, 87, 'message', NULL, NULL, '"71"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2j', 'kept:long', '2027-01-02 04:53:44.066+00', -1168519661160717033, 88, 'message', NULL, NULL, '"72"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2k', 'kept:long', '2027-01-02 04:53:44.07+00', -1168519661160717033, 89, 'message', NULL, NULL, '"73"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2l', 'kept:long', '2027-01-02 04:53:44.076+00', -1168519661160717033, 90, 'message', NULL, NULL, '"74"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2m', 'kept:long', '2027-01-02 04:53:44.077+00', -1168519661160717033, 91, 'message', NULL, NULL, '"75"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2n', 'kept:long', '2027-01-02 04:53:44.078+00', -1168519661160717033, 92, 'message', NULL, NULL, '"76"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2o', 'kept:long', '2027-01-02 04:53:44.078+00', -1168519661160717033, 93, 'message', NULL, NULL, '"77"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2p', 'kept:long', '2027-01-02 04:53:44.079+00', -1168519661160717033, 94, 'message', NULL, NULL, '"78"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2q', 'kept:long', '2027-01-02 04:53:44.084+00', -1168519661160717033, 95, 'message', NULL, NULL, '"79"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2r', 'kept:long', '2027-01-02 04:53:44.085+00', -1168519661160717033, 96, 'message', NULL, NULL, '"80"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2s', 'kept:long', '2027-01-02 04:53:44.086+00', -1168519661160717033, 97, 'message', NULL, NULL, '"81"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2t', 'kept:long', '2027-01-02 04:53:44.088+00', -1168519661160717033, 98, 'message', NULL, NULL, '"82"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2u', 'kept:long', '2027-01-02 04:53:44.089+00', -1168519661160717033, 99, 'message', NULL, NULL, '"83"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2v', 'kept:long', '2027-01-02 04:53:44.092+00', -1168519661160717033, 100, 'message', NULL, NULL, '"84"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2w', 'kept:long', '2027-01-02 04:53:44.093+00', -1168519661160717033, 101, 'message', NULL, NULL, '"85"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2x', 'kept:long', '2027-01-02 04:53:44.097+00', -1168519661160717033, 102, 'message', NULL, NULL, '"86"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2y', 'kept:long', '2027-01-02 04:53:44.1+00', -1168519661160717033, 103, 'message', NULL, NULL, '"87"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-2z', 'kept:long', '2027-01-02 04:53:44.1+00', -1168519661160717033, 104, 'message', NULL, NULL, '"88"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-30', 'kept:long', '2027-01-02 04:53:44.104+00', -1168519661160717033, 105, 'message', NULL, NULL, '"89"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-31', 'kept:long', '2027-01-02 04:53:44.107+00', -1168519661160717033, 106, 'message', NULL, NULL, '"90"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-32', 'kept:long', '2027-01-02 04:53:44.108+00', -1168519661160717033, 107, 'message', NULL, NULL, '"91"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-33', 'kept:long', '2027-01-02 04:53:44.112+00', -1168519661160717033, 108, 'message', NULL, NULL, '"92"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-34', 'kept:long', '2027-01-02 04:53:44.113+00', -1168519661160717033, 109, 'message', NULL, NULL, '"93"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-35', 'kept:long', '2027-01-02 04:53:44.114+00', -1168519661160717033, 110, 'message', NULL, NULL, '"94"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-36', 'kept:long', '2027-01-02 04:53:44.116+00', -1168519661160717033, 111, 'message', NULL, NULL, '"95"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-37', 'kept:long', '2027-01-02 04:53:44.124+00', -1168519661160717033, 112, 'message', NULL, NULL, '"96"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-38', 'kept:long', '2027-01-02 04:53:44.129+00', -1168519661160717033, 113, 'message', NULL, NULL, '"97"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-39', 'kept:long', '2027-01-02 04:53:44.156+00', -1168519661160717033, 114, 'message', NULL, NULL, '"98"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3a', 'kept:long', '2027-01-02 04:53:44.168+00', -1168519661160717033, 115, 'message', NULL, NULL, '"99"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3d', 'kept:thread', '2027-01-02 04:53:44.282+00', -1168519661160717033, 121, 'message', 'ann', '{"name":"name of ann"}', '"question"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3f', 'kept:thread', '2027-01-02 04:53:44.288+00', -1168519661160717033, 123, 'message', 'bob', '{"name":"name of bob"}', '"message"', 0, '\x01001031703733617635693277306c7a2d33630000', '1p73av5i2w0lz-3d');
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3g', 'kept:thread', '2027-01-02 04:53:44.289+00', -1168519661160717033, 124, 'like', 'ann', '{"name":"name of ann"}', '"like"', 0, '\x01001031703733617635693277306c7a2d33620000', '1p73av5i2w0lz-3f');
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3h', 'kept:thread', '2027-01-02 04:53:44.292+00', -1168519661160717033, 125, 'like', 'bob', '{"name":"name of bob"}', '"like"', 0, '\x01001031703733617635693277306c7a2d33630000', '1p73av5i2w0lz-3e');
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3e', 'kept:thread', '2027-01-02 04:53:44.284+00', -1168519661160717033, 122, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3i', 'kept:thread', '2027-01-02 04:53:44.299+00', -1168519661160717033, 127, 'like', 'bob', NULL, NULL, 0, '\x01001031703733617635693277306c7a2d33630000', '1p73av5i2w0lz-3d');
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3j', 'kept:thread', '2027-01-02 04:53:44.325+00', -1168519661160717033, 129, 'message', 'ann', '{"name":"name of ann"}', '"unread"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('8b3cf212-fbe9-4ba6-b25f-5cde7ce2d465', 'kept:thread', '2027-01-02 04:53:45.016+00', -1168519661160717033, 130, 'like', 'cy', '{"name": "Cy"}', '"SQL"', 0, '\x012438623363663231322d666265392d346261362d623235662d356364653763653264343635000000', '1p73av5i2w0lz-3d');
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3m', 'kept:ai:text', '2027-01-02 04:54:21.626+00', -1168519661160717033, 131, 'turn', 'ann', NULL, '{"message":{"id":"0Xh4NrwqGePS32n0","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"e0l3lv8ig87zc2pb0qgaehl8","key":"e0l3lv8ig87zc2pb0qgaehl8","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a393832666536353236636363363735393866616461653965313638346430656131383638643931316236353439613334613264626336643766336137396637653936356633383766306430643031616261373064393835643935613438653136653266656333306264313635616163303733356338356161616436353665323000626f64793d65363934643235333664373031653430363462656238663538376538643765630000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3q', 'kept:ai:failed', '2027-01-02 04:54:21.966+00', -1168519661160717033, 139, 'turn', 'ann', NULL, '{"message":{"id":"20JbGn5T14CqScU4","role":"user","parts":[{"type":"text","text":"fail"}]},"after":null,"request":"12e0f561vs7rx51oo4obx13sfuan","key":"12e0f561vs7rx51oo4obx13sfuan","replaces":[],"state":"failed","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"error","errorText":"overloaded"},{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a343461353964343039333834326166613733346266383261383437363264343065386665366438373530613236653037633135633432353162616364653931646534356438316434613934383466336165623139333730613664643730633333323939616633353865323530366138363662366365346531633231383664313900626f64793d32366531663431303062353038396165373064353736613436653735326131650000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-4d', 'kept:ai:tools', '2027-01-02 04:54:28.882+00', -1168519661160717033, 184, 'turn', 'ann', NULL, '{"message":{"id":"answer-111dj3g1ovf70xi5jjb21xpgkax","role":"assistant","parts":[{"type":"step-start"},{"type":"reasoning","id":"r","text":"thinking","state":"done"},{"type":"tool-locate","toolCallId":"locate","state":"output-available","input":{"what":"nest"},"output":"in the tree"},{"type":"text","text":"it''s \"ü\" 🐦","state":"done"}]},"after":"6jnoE6fysGIW6WaU","request":"1nblblr1bt96ce17hler51l60rmu","key":"after-1p73av5i2w0lz-4b","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a613962626331636262383139366463613665653163363433396264383161393462666435333462326333383136646661623432303239393666633735633936396333373633333731303466636634373462373235313032393636356233643130326265616664313361313663393065653036613632323638616133323335643700626f64793d32326264646261303433303439383461643832306137663663363839363236320000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3o', 'kept:ai:text', '2027-01-02 04:54:21.81+00', -1168519661160717033, 135, 'turn', 'ann', NULL, '{"message":{"id":"w36rM3Sw8BYAT6CN","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-e0l3lv8ig87zc2pb0qgaehl8","request":"k8ps0dlogmlw1c9efan40hb4","key":"k8ps0dlogmlw1c9efan40hb4","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a323239343338303937666234643838333636326164346236313138383737343136636234333939353432613831633533656434633135346433373739316132646461303636623464663366363237356439366563346430336431363736303832343432366137363066353035393132336264363736356237376639333231643900626f64793d63316162373961343239393663366330633631656230616331356466366166650000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3s', 'kept:ai:python', '2027-01-02 04:54:22.692+00', -1168519661160717033, 143, 'turn', 'ann', NULL, '{"message":{"id":"UDpagxARgfZMB9Zl","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"jxf1tj1d3qwmn2rm809hqitbg","key":"jxf1tj1d3qwmn2rm809hqitbg","replaces":[],"state":"done","items":["plain text",{"type":"data-weather","data":{"degrees":3}}]}', 1, '\x01aa016170693a353238343533373438363535383739626563663935323234363237316261623464373133316561396235653162353864613564623338633431313239323230366137643933356532333037643466343865386433376666643131623737306630633564306266393134653462333862336434316161393636363165653963336300626f64793d65343430326338336462666632393765616364336237333534346434633132610000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3u', 'kept:ai:python', '2027-01-02 04:54:23.099+00', -1168519661160717033, 146, 'turn', 'ann', NULL, '{"message":{"id":"4XyjDQ1TPLSzcUhu","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-jxf1tj1d3qwmn2rm809hqitbg","request":"nhupdc1sxpgmqf1mefc12iacb4","key":"nhupdc1sxpgmqf1mefc12iacb4","replaces":[],"state":"done","items":["plain text",{"type":"data-weather","data":{"degrees":3}}]}', 1, '\x01aa016170693a393432333731333664326262353662613262346330656636346464623938613434333531393637623631643563343663303238636562343365313030663933323233336561626139653666303838663065393731613334653134656137333532323330393034313931376537303734353564393338373565316334633037386400626f64793d32333530386136356663613663626637343833346336393039303938373363650000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3v', 'kept:ai:lost', '2027-01-02 04:54:23.145+00', -1168519661160717033, 149, 'turn', 'ann', NULL, '{"message":{"id":"DwBk4DCKRZ2WJ9oJ","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"usdnok1rtsk1b1vduyvr15n2gge","key":"usdnok1rtsk1b1vduyvr15n2gge","replaces":[],"state":"lost","items":["half an"]}', 1, '\x010000000005', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3x', 'kept:ai:regenerated', '2027-01-02 04:54:28.225+00', -1168519661160717033, 152, 'turn', 'ann', NULL, '{"message":{"id":"JlKRGyXEV5utvZ0x","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"zcwxvgvf4tf6aw8ulty0qyae","key":"zcwxvgvf4tf6aw8ulty0qyae","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a653334363438623331643461303736616161666565663138313165636333396162316665356164653635363561383930363939376336623438316330373439613632613531626438373063653339653736333237316439326238656639396264393339623362613564366139323530356432383435643031333532383834383700626f64793d65623532373437383739343034303563353830366137643439386534373566330000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-3z', 'kept:ai:regenerated', '2027-01-02 04:54:28.3+00', -1168519661160717033, 156, 'turn', 'ann', NULL, '{"message":{"id":"XcwsdOYXkrg96f1g","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-zcwxvgvf4tf6aw8ulty0qyae","request":"12jbo9e719z3hnjq6r3kpdy5b","key":"12jbo9e719z3hnjq6r3kpdy5b","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a646230663132373662616463383236376338626138373831346363366434613533313538646237383136336139306565623435363163353131663363616333656636356161326666656233393539386234306434383933623835636537386165643162396364343065383666396563383664663663316261373032336464323000626f64793d62663236306134346631656534653264613533386463633536353031633739380000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-43', 'kept:ai:edited', '2027-01-02 04:54:28.469+00', -1168519661160717033, 164, 'turn', 'ann', NULL, '{"message":{"id":"5sw8GkabYLG6d0DK","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"xno8u8cqiwfgdpe6rpoid8bw","key":"xno8u8cqiwfgdpe6rpoid8bw","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a643266323033623130393337353261363766663565316133303463326665343637666534666334653333653931353136626236613962363833623335373366306535323064623531316662393237316161663161353461656539363064616331363833353531393939346133643862663737666536343630366131386432643900626f64793d61376534633063666434306333386661666630646564343836616466386334350000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-45', 'kept:ai:edited', '2027-01-02 04:54:28.544+00', -1168519661160717033, 168, 'turn', 'ann', NULL, '{"message":{"id":"WzNyGVhEjOPLGPLN","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-xno8u8cqiwfgdpe6rpoid8bw","request":"sfpkahcn4tknmn7im77glu8","key":"sfpkahcn4tknmn7im77glu8","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a373162356630343665356465326239393865393361313030623962306263346130383765653066626630653930316536386431326139346336643532633266346666376235346236393665646537366537663037636532383363396237623462366531616538346433613131313734633539663130636463343933616238363400626f64793d32346334323638336134663865333766303236353730333565383035313164380000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-47', 'kept:ai:edited', '2027-01-02 04:54:28.612+00', -1168519661160717033, 172, 'turn', 'ann', NULL, '{"message":{"id":"IelCevs8wL2Ey5dF","role":"user","parts":[{"type":"text","text":"third"}]},"after":"answer-sfpkahcn4tknmn7im77glu8","request":"7a9ulerozdgb10eq9ro1jewbw5","key":"7a9ulerozdgb10eq9ro1jewbw5","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a653465656130333633313165346664383631306261316565343965363939633836613131646337666664373138393866613366323637366363373031323062626365326336613532363432323064393934613030306237666331633964653262393663626439653137653031386631366463623263633738316465356236323200626f64793d66363664653666386532386166646534306235356437356639303034643365650000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-41', 'kept:ai:regenerated', '2027-01-02 04:54:28.386+00', -1168519661160717033, 160, 'turn', 'ann', NULL, '{"message":{"id":"XcwsdOYXkrg96f1g","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-zcwxvgvf4tf6aw8ulty0qyae","request":"1ogm2a91psrlui1hn0nou1xglaur","key":"1ogm2a91psrlui1hn0nou1xglaur","replaces":["12jbo9e719z3hnjq6r3kpdy5b/XcwsdOYXkrg96f1g","12jbo9e719z3hnjq6r3kpdy5b/answer-12jbo9e719z3hnjq6r3kpdy5b"],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a333735653633376134353533353732636238336664336666616266343737623165323031366464663835333030633338366239333435346235666330656234376533396137643862343136383033306663386236363032356266386135306662313835343264393061393363313563313732343037303735363734343134643200626f64793d35653230646630646334336565356632633638646365393161303835313530350000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-49', 'kept:ai:edited', '2027-01-02 04:54:28.691+00', -1168519661160717033, 176, 'turn', 'ann', NULL, '{"message":{"id":"WzNyGVhEjOPLGPLN","parts":[{"type":"text","text":"better"}],"role":"user"},"after":"answer-xno8u8cqiwfgdpe6rpoid8bw","request":"f6rzkd127zgc2d4rjet178h4rt","key":"f6rzkd127zgc2d4rjet178h4rt","replaces":["sfpkahcn4tknmn7im77glu8/WzNyGVhEjOPLGPLN","sfpkahcn4tknmn7im77glu8/answer-sfpkahcn4tknmn7im77glu8","7a9ulerozdgb10eq9ro1jewbw5/IelCevs8wL2Ey5dF","7a9ulerozdgb10eq9ro1jewbw5/answer-7a9ulerozdgb10eq9ro1jewbw5"],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a626563303133336137303961386565326365663662613232383664316138633638666533663132366538663935343634646565663433356633636331613036336330613261366639323334356231356533633734643265386539376431613733663530343233303965633465633865623464353035636331663338636237633800626f64793d61393936636233626432376437396464313735633264656565613337313232370000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-4b', 'kept:ai:tools', '2027-01-02 04:54:28.791+00', -1168519661160717033, 180, 'turn', 'ann', NULL, '{"message":{"id":"6jnoE6fysGIW6WaU","role":"user","parts":[{"type":"text","text":"locate"}]},"after":null,"request":"111dj3g1ovf70xi5jjb21xpgkax","key":"111dj3g1ovf70xi5jjb21xpgkax","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"tool-input-start","toolCallId":"locate","toolName":"locate","dynamic":false},{"type":"tool-input-delta","toolCallId":"locate","inputTextDelta":""},"{\"what\":\"nest\"}",{"type":"tool-input-available","toolCallId":"locate","toolName":"locate","input":{"what":"nest"}},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"tool-calls"}]}', 1, '\x01aa016170693a623837663763396437653936343130633164336230326130653634626261643735353166386538663664363037653939343337363439353830616666396633306532363161393062316133393831613230393437663161373831623433663031623533613536333939643666323130363237303464373034343633326363316200626f64793d35663766343932613433666562313235616463346663303561633966666464370000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-4f', 'kept:ai:tools', '2027-01-02 04:54:28.949+00', -1168519661160717033, 188, 'turn', 'ann', NULL, '{"message":{"id":"3O2bcsrBqPEbcEKm","role":"user","parts":[{"type":"text","text":"remove"}]},"after":"answer-111dj3g1ovf70xi5jjb21xpgkax","request":"1ciphubylbina1xpdsasjemxcz","key":"1ciphubylbina1xpdsasjemxcz","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"tool-input-start","toolCallId":"remove","toolName":"remove","dynamic":false},{"type":"tool-input-delta","toolCallId":"remove","inputTextDelta":""},"{\"what\":\"nest\"}",{"type":"tool-input-available","toolCallId":"remove","toolName":"remove","input":{"what":"nest"}},{"type":"tool-approval-request","approvalId":"aitxt-TnSl2MEQJzAff6QLEN6wSz0n","toolCallId":"remove"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"tool-calls"}]}', 1, '\x01aa016170693a653165323639663163396130613762613534613933636239346666373437336432396466396464656134386164383739376334333862353532343533363631613237383763326332333332623965666538366535313237333964393633336632363330616338623339363165663566663536623236636638373061653739386200626f64793d64396265653865373235393063633434373165646432306236646362663366350000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-4j', 'kept:ai:stopped', '2027-01-02 04:54:29.122+00', -1168519661160717033, 196, 'turn', 'ann', NULL, '{"message":{"id":"w99okRZFbb39QkJ6","role":"user","parts":[{"type":"text","text":"wait"}]},"after":null,"request":"1b1uqe51ebg83h1fvej572yrb8o","key":"1b1uqe51ebg83h1fvej572yrb8o","replaces":[],"state":"stopped","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦"]}', 1, '\x01aa016170693a616639303863326466386433366664316639316166336134653939646363663361336535646138653563343334303834313639373062333135373139343563376133393063333437313762363330363234333065636638383132356438393832666662356364353233366333323162633963316337613963666137393534623900626f64793d36313962353666626632356535363038313233386538616163653634356461630000000f', NULL);
INSERT INTO starling.messages VALUES ('1p73av5i2w0lz-4h', 'kept:ai:tools', '2027-01-02 04:54:29.037+00', -1168519661160717033, 192, 'turn', 'ann', NULL, '{"message":{"id":"answer-1ciphubylbina1xpdsasjemxcz","role":"assistant","parts":[{"type":"step-start"},{"type":"reasoning","id":"r","text":"thinking","state":"done"},{"type":"tool-remove","toolCallId":"remove","state":"approval-responded","input":{"what":"nest"},"approval":{"id":"aitxt-TnSl2MEQJzAff6QLEN6wSz0n","approved":true}},{"type":"text","text":"it''s \"ü\" 🐦","state":"done"}]},"after":"3O2bcsrBqPEbcEKm","request":"dxfwng1usok4jayuxl61q06vso","key":"after-1p73av5i2w0lz-4f","replaces":[],"state":"done","items":[{"type":"start"},{"type":"tool-output-available","toolCallId":"remove","output":"removed","dynamic":false},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a646434356663326334323537336430313766623536653430336264633339373732636236313964396436646634663030386132623264613866653330323162653962316661313162386236363464646464386661346235326235643633323565653665366235666536373764386430323766303265323661356133316231346200626f64793d62666630303730313733613837336438656532333435363232373664383964340000000f', NULL);
INSERT INTO starling.outbox OVERRIDING SYSTEM VALUE VALUES ('956', 2, 'e6a36b22-17b1-4da6-9fd8-731444383428', 'kept:outbox', 'message', 'shop', '"row 1"', NULL, NULL);
INSERT INTO starling.outbox OVERRIDING SYSTEM VALUE VALUES ('956', 3, 'b978ce90-45c9-46a6-8808-856152499326', 'kept:outbox', 'message', 'shop', '"row 2"', NULL, NULL);
INSERT INTO starling.owner VALUES ('default', true);
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (1, '0006640f-0a80-b10c-275c-fc6b3748c2c1', '2027-01-02 04:53:43.757122+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170000cbb5fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (2, '0006640f-0a80-ff0b-b35c-08503748c2c1', '2027-01-02 04:53:43.777107+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170100e0b5fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (3, '0006640f-0a81-2947-e63c-4c303748c2c1', '2027-01-02 04:53:43.787919+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170200e5b5fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (4, '0006640f-0a81-2c6a-3725-e4f93748c2c1', '2027-01-02 04:53:43.788775+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170300ecb5fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (5, '0006640f-0a81-3029-3d2e-91e23748c2c1', '2027-01-02 04:53:43.789777+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170400edb5fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (6, '0006640f-0a81-33d9-2606-eb5a3748c2c1', '2027-01-02 04:53:43.790705+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170500eeb5fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (7, '0006640f-0a81-3a6f-dfa3-f2163748c2c1', '2027-01-02 04:53:43.792293+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170600f0b5fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (8, '0006640f-0a81-5d28-9a8a-8c823748c2c1', '2027-01-02 04:53:43.801199+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170700f4b5fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (9, '0006640f-0a81-a170-f479-89593748c2c1', '2027-01-02 04:53:43.822142+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51708008ab6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (10, '0006640f-0a81-c745-32d4-e4723748c2c1', '2027-01-02 04:53:43.828405+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517090094b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (11, '0006640f-0a82-0c8b-514e-86e13748c2c1', '2027-01-02 04:53:43.8461+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170a00a5b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (12, '0006640f-0a82-132d-a660-1df63748c2c1', '2027-01-02 04:53:43.847839+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170b00a7b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (13, '0006640f-0a82-1cd7-464f-00083748c2c1', '2027-01-02 04:53:43.850419+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170c00aab6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (14, '0006640f-0a82-2062-132c-22de3748c2c1', '2027-01-02 04:53:43.851234+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170d00abb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (15, '0006640f-0a82-29d7-e801-11283748c2c1', '2027-01-02 04:53:43.85364+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170e00adb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (16, '0006640f-0a82-2dd3-3fd9-aab23748c2c1', '2027-01-02 04:53:43.854601+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5170f00aeb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (17, '0006640f-0a82-40a1-5164-232f3748c2c1', '2027-01-02 04:53:43.859474+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171000b3b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (18, '0006640f-0a82-4441-d623-63763748c2c1', '2027-01-02 04:53:43.860418+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171100b4b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (19, '0006640f-0a82-622e-be17-493e3748c2c1', '2027-01-02 04:53:43.868098+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171200bbb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (20, '0006640f-0a82-665d-a9ef-60a83748c2c1', '2027-01-02 04:53:43.869132+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171300bdb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (21, '0006640f-0a82-69a0-9df0-92433748c2c1', '2027-01-02 04:53:43.869917+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171400bdb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (22, '0006640f-0a82-7386-af9e-d3c63748c2c1', '2027-01-02 04:53:43.872502+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171500c0b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (23, '0006640f-0a82-76a6-2b14-07473748c2c1', '2027-01-02 04:53:43.873242+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171600c1b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (24, '0006640f-0a82-8270-3d0d-cf683748c2c1', '2027-01-02 04:53:43.876354+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171700c4b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (25, '0006640f-0a82-85d4-e832-d8b43748c2c1', '2027-01-02 04:53:43.877176+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171800c5b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (26, '0006640f-0a82-88df-de89-9f563748c2c1', '2027-01-02 04:53:43.877957+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171900c5b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (27, '0006640f-0a82-9278-7bda-cc793748c2c1', '2027-01-02 04:53:43.880423+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171a00c8b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (28, '0006640f-0a82-960b-3499-bc6e3748c2c1', '2027-01-02 04:53:43.881278+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171b00c9b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (29, '0006640f-0a82-b238-4424-eea53748c2c1', '2027-01-02 04:53:43.88851+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171c00d0b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (30, '0006640f-0a82-ef6e-9b93-25be3748c2c1', '2027-01-02 04:53:43.906756+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171d00e0b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (31, '0006640f-0a83-2e67-e1c9-f0343748c2c1', '2027-01-02 04:53:43.924252+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171e00f0b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (32, '0006640f-0a83-429c-8c77-41e13748c2c1', '2027-01-02 04:53:43.925466+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5171f00f5b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (33, '0006640f-0a83-4e35-51b0-5aaf3748c2c1', '2027-01-02 04:53:43.928439+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172000f8b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (34, '0006640f-0a83-518f-f58b-cd8d3748c2c1', '2027-01-02 04:53:43.929288+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172100f9b6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (35, '0006640f-0a83-54cc-00f0-882f3748c2c1', '2027-01-02 04:53:43.930118+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172200fab6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (36, '0006640f-0a83-5f2e-d6da-41103748c2c1', '2027-01-02 04:53:43.932771+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172300fcb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (37, '0006640f-0a83-6276-d110-76273748c2c1', '2027-01-02 04:53:43.933614+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172400fdb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (38, '0006640f-0a83-68a7-30e4-c0193748c2c1', '2027-01-02 04:53:43.937001+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172500ffb6fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (39, '0006640f-0a83-7319-9ebb-65bf3748c2c1', '2027-01-02 04:53:43.937882+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517260081b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (40, '0006640f-0a83-7c51-601f-60193748c2c1', '2027-01-02 04:53:43.940715+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517270084b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (41, '0006640f-0a83-8b6d-efe7-286a3748c2c1', '2027-01-02 04:53:43.945864+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517280088b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (42, '0006640f-0a83-9de6-cef0-47e23748c2c1', '2027-01-02 04:53:43.951005+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51729008cb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (43, '0006640f-0a83-af38-9ca4-09423748c2c1', '2027-01-02 04:53:43.95339+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172a0091b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (44, '0006640f-0a83-c7bf-7663-c6653748c2c1', '2027-01-02 04:53:43.959587+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172b0097b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (45, '0006640f-0a83-dc1a-7f38-a3293748c2c1', '2027-01-02 04:53:43.964762+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172c009cb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (46, '0006640f-0a83-df71-ce51-2ade3748c2c1', '2027-01-02 04:53:43.965605+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172d009db7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (47, '0006640f-0a83-e25c-1867-b0ab3748c2c1', '2027-01-02 04:53:43.966428+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172e009eb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (48, '0006640f-0a83-e59d-f093-16173748c2c1', '2027-01-02 04:53:43.967187+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5172f009fb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (49, '0006640f-0a83-e8df-49ac-43ec3748c2c1', '2027-01-02 04:53:43.968031+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51730009fb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (50, '0006640f-0a83-fa0d-53fd-4fce3748c2c1', '2027-01-02 04:53:43.972426+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173100a4b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (51, '0006640f-0a84-05ae-a9e9-03ba3748c2c1', '2027-01-02 04:53:43.97848+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173200a7b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (52, '0006640f-0a84-28af-6257-37dc3748c2c1', '2027-01-02 04:53:43.984383+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173300b0b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (53, '0006640f-0a84-2c30-d030-68c83748c2c1', '2027-01-02 04:53:43.985255+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173400b1b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (54, '0006640f-0a84-2f6c-937b-c3693748c2c1', '2027-01-02 04:53:43.986086+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173500b2b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (55, '0006640f-0a84-32f9-54fd-0a553748c2c1', '2027-01-02 04:53:43.987005+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173600b2b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (56, '0006640f-0a84-36c2-3804-fba73748c2c1', '2027-01-02 04:53:43.987962+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173700b3b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (57, '0006640f-0a84-3a40-4d71-bc6f3748c2c1', '2027-01-02 04:53:43.988961+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173800b4b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (58, '0006640f-0a84-3dba-2997-56153748c2c1', '2027-01-02 04:53:43.989745+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173900b5b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (59, '0006640f-0a84-4773-db3b-f40c3748c2c1', '2027-01-02 04:53:43.992235+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173a00b8b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (60, '0006640f-0a84-4aa0-411d-315e3748c2c1', '2027-01-02 04:53:43.993041+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173b00b8b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (61, '0006640f-0a84-5501-b368-7b0e3748c2c1', '2027-01-02 04:53:43.996019+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173c00bbb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (62, '0006640f-0a84-59a0-a24d-d0ac3748c2c1', '2027-01-02 04:53:43.996905+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173d00bcb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (63, '0006640f-0a84-5dcf-d6e1-11773748c2c1', '2027-01-02 04:53:43.997962+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173e00bdb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (64, '0006640f-0a84-6145-9175-62783748c2c1', '2027-01-02 04:53:43.998858+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5173f00beb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (65, '0006640f-0a84-6633-6cb6-54ce3748c2c1', '2027-01-02 04:53:44.000151+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174000c0b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (66, '0006640f-0a84-79a3-0760-ae703748c2c1', '2027-01-02 04:53:44.007615+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174100c5b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (67, '0006640f-0a84-8750-3e89-fad33748c2c1', '2027-01-02 04:53:44.00859+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174200c8b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (68, '0006640f-0a84-9509-b367-f5b53748c2c1', '2027-01-02 04:53:44.012766+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174300ccb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (69, '0006640f-0a84-9bee-d5b2-a7b13748c2c1', '2027-01-02 04:53:44.013859+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174400cdb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (70, '0006640f-0a84-9ef0-5930-2f573748c2c1', '2027-01-02 04:53:44.014632+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174500ceb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (71, '0006640f-0a84-a25e-5062-a41f3748c2c1', '2027-01-02 04:53:44.016027+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174600cfb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (72, '0006640f-0a84-a8b6-1e4b-a3403748c2c1', '2027-01-02 04:53:44.017158+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174700d1b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (73, '0006640f-0a84-b593-eb78-2e563748c2c1', '2027-01-02 04:53:44.024022+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174800d4b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (74, '0006640f-0a84-c6dc-495c-c3153748c2c1', '2027-01-02 04:53:44.028024+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174900d8b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (75, '0006640f-0a84-d701-1f98-a84a3748c2c1', '2027-01-02 04:53:44.029001+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174a00dcb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (76, '0006640f-0a84-e4b9-f78a-0f073748c2c1', '2027-01-02 04:53:44.032517+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174b00e0b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (77, '0006640f-0a84-e837-beec-e5a03748c2c1', '2027-01-02 04:53:44.033399+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174c00e1b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (78, '0006640f-0a84-eb96-a9c0-e9473748c2c1', '2027-01-02 04:53:44.034262+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174d00e2b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (79, '0006640f-0a84-f456-b8a6-b8073748c2c1', '2027-01-02 04:53:44.04403+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174e00e4b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (80, '0006640f-0a85-1a67-c9f4-bd143748c2c1', '2027-01-02 04:53:44.04629+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5174f00eeb7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (81, '0006640f-0a85-2222-d9e7-20aa3748c2c1', '2027-01-02 04:53:44.048237+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175000f0b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (82, '0006640f-0a85-2554-b472-6a7d3748c2c1', '2027-01-02 04:53:44.049032+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175100f0b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (83, '0006640f-0a85-31f3-0daa-e8653748c2c1', '2027-01-02 04:53:44.052271+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175200f4b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (84, '0006640f-0a85-3511-68a7-8a6d3748c2c1', '2027-01-02 04:53:44.056023+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175300f4b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (85, '0006640f-0a85-444a-79a1-f08a3748c2c1', '2027-01-02 04:53:44.059665+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175400f8b7fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (86, '0006640f-0a85-60e4-7512-0f8a3748c2c1', '2027-01-02 04:53:44.064285+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517550080b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (87, '0006640f-0a85-6424-13d2-1bca3748c2c1', '2027-01-02 04:53:44.065116+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517560081b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (88, '0006640f-0a85-67f6-9999-fbc03748c2c1', '2027-01-02 04:53:44.066099+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517570082b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (89, '0006640f-0a85-6b4d-a0d1-fd823748c2c1', '2027-01-02 04:53:44.06975+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517580082b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (90, '0006640f-0a85-79a9-cd4b-c2e73748c2c1', '2027-01-02 04:53:44.070628+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517590086b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (91, '0006640f-0a85-909f-8dab-d1503748c2c1', '2027-01-02 04:53:44.076509+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175a008cb8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (92, '0006640f-0a85-93b8-84b2-fed23748c2c1', '2027-01-02 04:53:44.077301+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175b008db8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (93, '0006640f-0a85-9738-1855-e9c93748c2c1', '2027-01-02 04:53:44.078201+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175c008eb8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (94, '0006640f-0a85-9a9e-a046-bf2d3748c2c1', '2027-01-02 04:53:44.079068+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175d008eb8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (95, '0006640f-0a85-9d5d-de73-dc673748c2c1', '2027-01-02 04:53:44.079766+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175e008fb8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (96, '0006640f-0a85-aff1-380c-2c783748c2c1', '2027-01-02 04:53:44.084565+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5175f0094b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (97, '0006640f-0a85-b379-427d-50f13748c2c1', '2027-01-02 04:53:44.085426+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517600095b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (98, '0006640f-0a85-b69d-a6fd-d08f3748c2c1', '2027-01-02 04:53:44.088021+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517610096b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (99, '0006640f-0a85-c0db-3359-844a3748c2c1', '2027-01-02 04:53:44.088848+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517620098b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (100, '0006640f-0a85-c433-7ead-32193748c2c1', '2027-01-02 04:53:44.089713+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517630099b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (101, '0006640f-0a85-cf18-5cad-e96a3748c2c1', '2027-01-02 04:53:44.0925+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51764009cb8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (102, '0006640f-0a85-d25f-6891-f0b53748c2c1', '2027-01-02 04:53:44.096161+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51765009db8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (103, '0006640f-0a85-e3ea-3dbd-b7643748c2c1', '2027-01-02 04:53:44.097832+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176600a1b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (104, '0006640f-0a85-ed50-f21e-49463748c2c1', '2027-01-02 04:53:44.100232+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176700a4b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (105, '0006640f-0a85-f0b7-6cd5-43b23748c2c1', '2027-01-02 04:53:44.1011+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176800a5b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (106, '0006640f-0a85-fd1a-6a48-91d13748c2c1', '2027-01-02 04:53:44.106443+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176900a8b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (107, '0006640f-0a86-08db-8d76-028f3748c2c1', '2027-01-02 04:53:44.10803+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176a00abb8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (108, '0006640f-0a86-0f4e-2356-78843748c2c1', '2027-01-02 04:53:44.10897+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176b00acb8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (109, '0006640f-0a86-1d83-fc0d-b8613748c2c1', '2027-01-02 04:53:44.112605+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176c00b0b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (110, '0006640f-0a86-2123-a906-a3b43748c2c1', '2027-01-02 04:53:44.11351+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176d00b1b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (111, '0006640f-0a86-24b7-419a-2aff3748c2c1', '2027-01-02 04:53:44.114418+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176e00b2b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (112, '0006640f-0a86-2d1f-4e38-0fde3748c2c1', '2027-01-02 04:53:44.120022+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5176f00b4b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (113, '0006640f-0a86-5dca-9b5e-dc903748c2c1', '2027-01-02 04:53:44.129047+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177000c0b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (114, '0006640f-0a86-a8a3-e183-6f2d3748c2c1', '2027-01-02 04:53:44.150659+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177100d4b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (115, '0006640f-0a86-e6e6-5336-a0de3748c2c1', '2027-01-02 04:53:44.164166+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177200e4b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (116, '0006640f-0a86-f88e-1308-35833748c2c1', '2027-01-02 04:53:44.168656+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177300e8b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (117, '0006640f-0a87-1af5-048a-db0d3748c2c1', '2027-01-02 04:53:44.177457+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177400f1b8fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (118, '0006640f-0a87-7de3-e732-3bb93748c2c1', '2027-01-02 04:53:44.202832+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51775008ab9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (119, '0006640f-0a87-88cf-0363-53953748c2c1', '2027-01-02 04:53:44.212026+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51776008db9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (122, '0006640f-0a88-b4da-ddf9-cfba3748c2c1', '2027-01-02 04:53:44.284033+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177900dab9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (123, '0006640f-0a88-bece-8dbe-e3e03748c2c1', '2027-01-02 04:53:44.288025+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177a00dcb9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (124, '0006640f-0a88-ce7b-2866-0e473748c2c1', '2027-01-02 04:53:44.288955+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177b00e0b9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (125, '0006640f-0a88-d241-09a1-cc463748c2c1', '2027-01-02 04:53:44.289914+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177c00e1b9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (126, '0006640f-0a88-db0f-3eb0-facf3748c2c1', '2027-01-02 04:53:44.293869+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177d00e4b9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (127, '0006640f-0a88-e464-18df-47fc3748c2c1', '2027-01-02 04:53:44.29502+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177e00e6b9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (128, '0006640f-0a88-fa47-2be9-92f53748c2c1', '2027-01-02 04:53:44.300183+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177f00ecb9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (129, '0006640f-0a89-0d85-ef79-0d763748c2c1', '2027-01-02 04:53:44.308023+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517800100f1b9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (130, '0006640f-0a89-5c91-5201-faf83748c2c1', '2027-01-02 04:53:44.326419+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51781010085bafca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (131, '0006640f-0a93-e798-d7c3-75123748c2c1', '2027-01-02 04:53:45.017932+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517820100b8bffca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (137, '0006640f-0cc8-c930-aa62-28963748c2c1', '2027-01-02 04:54:22.03653+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5178e0100d4e0fea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (147, '0006640f-0d29-6acd-3424-aebc3748c2c1', '2027-01-02 04:54:28.369297+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5179f01009192ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (148, '0006640f-0d29-af2e-3bc9-22a53748c2c1', '2027-01-02 04:54:28.386894+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517a00100a292ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (149, '0006640f-0d2a-a689-034f-f1f33748c2c1', '2027-01-02 04:54:28.452443+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517a30100e192ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (153, '0006640f-0d2d-026f-23d6-2f593748c2c1', '2027-01-02 04:54:28.609999+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517ab0100fc93ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (157, '0006640f-0d2f-4504-a904-05d83748c2c1', '2027-01-02 04:54:28.752855+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517b301009095ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (158, '0006640f-0d2f-de21-d13b-4b313748c2c1', '2027-01-02 04:54:28.791956+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517b40100b795ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (161, '0006640f-0d32-1f90-3e70-91f83748c2c1', '2027-01-02 04:54:28.939831+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517bb0100cb96ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (162, '0006640f-0d32-45a8-1a29-10443748c2c1', '2027-01-02 04:54:28.951173+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517bc0100d596ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (165, '0006640f-0d34-96a8-a27f-483b3748c2c1', '2027-01-02 04:54:29.101406+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517c30100ed97ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (166, '0006640f-0d34-eb42-12c0-fbb13748c2c1', '2027-01-02 04:54:29.123005+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517c401008298ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (167, '0006640f-0d36-2f15-a205-924c3748c2c1', '2027-01-02 04:54:29.20868+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517c70100d598ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (120, '0006640f-0a87-fabf-c565-57413748c2c1', '2027-01-02 04:53:44.234814+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177700aab9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (121, '0006640f-0a88-0e54-4479-be753748c2c1', '2027-01-02 04:53:44.239814+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5177800afb9fca5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (132, '0006640f-0cc2-8a99-a2ae-453d3748c2c1', '2027-01-02 04:54:21.627108+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517830100baddfea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (133, '0006640f-0cc5-0100-0dfd-c3333748c2c1', '2027-01-02 04:54:21.7924+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517860100dcdefea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (134, '0006640f-0cc5-56ce-0e1d-58dd3748c2c1', '2027-01-02 04:54:21.810517+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517870100f2defea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (135, '0006640f-0cc6-b3f6-8713-0f0c3748c2c1', '2027-01-02 04:54:21.904036+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5178a0100cbdffea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (136, '0006640f-0cc7-b9b9-57d8-cff23748c2c1', '2027-01-02 04:54:21.968092+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5178b01008ee0fea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (138, '0006640f-0cd2-db00-f15b-0ab23748c2c1', '2027-01-02 04:54:22.696332+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5178f0100e8e5fea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (139, '0006640f-0cd3-16bd-a92b-2b6a3748c2c1', '2027-01-02 04:54:22.712052+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517910100f7e5fea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (140, '0006640f-0cd9-0142-0e51-411c3748c2c1', '2027-01-02 04:54:23.099594+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517920100fbe8fea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (141, '0006640f-0cd9-25ae-cc05-69603748c2c1', '2027-01-02 04:54:23.111154+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a51794010084e9fea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (142, '0006640f-0cd9-b6c7-7dc4-51523748c2c1', '2027-01-02 04:54:23.148029+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517950100a9e9fea5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (143, '0006640f-0d26-ef35-d11e-57f93748c2c1', '2027-01-02 04:54:28.208582+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517970100ea90ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (144, '0006640f-0d27-3c04-873f-41b13748c2c1', '2027-01-02 04:54:28.226207+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5179801008291ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (145, '0006640f-0d28-2e99-0168-07ad3748c2c1', '2027-01-02 04:54:28.288358+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5179b0100c091ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (146, '0006640f-0d28-6067-20ed-ca783748c2c1', '2027-01-02 04:54:28.301164+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a5179c0100cc91ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (150, '0006640f-0d2a-f719-9d00-e53c3748c2c1', '2027-01-02 04:54:28.470696+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517a40100f692ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (151, '0006640f-0d2b-d44b-2d85-aef33748c2c1', '2027-01-02 04:54:28.531945+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517a70100af93ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (152, '0006640f-0d2c-197c-9414-04803748c2c1', '2027-01-02 04:54:28.545723+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517a80100c093ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (154, '0006640f-0d2d-2351-0345-fb963748c2c1', '2027-01-02 04:54:28.613078+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517ac01008494ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (155, '0006640f-0d2e-1c21-b180-49a13748c2c1', '2027-01-02 04:54:28.67877+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517af0100c494ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (156, '0006640f-0d2e-57de-bd8f-609a3748c2c1', '2027-01-02 04:54:28.692126+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517b00100d394ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (159, '0006640f-0d30-c33c-ce61-641d3748c2c1', '2027-01-02 04:54:28.850907+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517b70100f295ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (160, '0006640f-0d31-409b-119d-7a2d3748c2c1', '2027-01-02 04:54:28.882739+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517b801009296ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (163, '0006640f-0d33-3d72-fe74-49a63748c2c1', '2027-01-02 04:54:29.013406+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517bf01009497ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (164, '0006640f-0d33-9d23-2b26-18c33748c2c1', '2027-01-02 04:54:29.037453+00', false, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517c00100ad97ffa5ad34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (168, '0006640f-0d66-bfa6-ef51-be073748c2c1', '2027-01-02 04:54:32.388627+00', true, '\x018cca39254cc158ec0190376a70d48b5ae8016fc8958f2b74a517c70100c4b1ffa5ad34');
INSERT INTO starling.reads VALUES ('bob', 'kept:short', '1p73av5i2w0lz-6', '2027-01-02 04:53:43.788+00', -1168519661160717033, 3);
INSERT INTO starling.reads VALUES ('bob', 'kept:long', '1p73av5i2w0lz-f', '2027-01-02 04:53:43.848+00', -1168519661160717033, 12);
INSERT INTO starling.reads VALUES ('bob', 'kept:thread', '1p73av5i2w0lz-3d', '2027-01-02 04:53:44.282+00', -1168519661160717033, 121);
INSERT INTO starling.retention VALUES ('2027-01-03 04:53:43.796+00', '[{"hash": "be9856d10c985332b5a14033206cdc51", "rules": [{"keep": 3153600000000000000, "channels": ["kept:*"]}, {"keep": 0, "channels": ["*"]}]}]', 'be9856d10c985332b5a14033206cdc51', 0, false, true);
SELECT pg_catalog.setval('starling.membership_counts_id_seq', 1, false);
SELECT pg_catalog.setval('starling.outbox_id_seq', 3, true);
SELECT pg_catalog.setval('starling.progress_n_seq', 168, true);
ALTER TABLE ONLY starling.changes
    ADD CONSTRAINT changes_pkey PRIMARY KEY (mid);
ALTER TABLE ONLY starling.copies
    ADD CONSTRAINT copies_pkey PRIMARY KEY (mid);
ALTER TABLE ONLY starling.erasures
    ADD CONSTRAINT erasures_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY starling.expiry
    ADD CONSTRAINT expiry_pkey PRIMARY KEY (keep, since, id);
ALTER TABLE ONLY starling.format
    ADD CONSTRAINT format_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.gaps
    ADD CONSTRAINT gaps_pkey PRIMARY KEY (since);
ALTER TABLE ONLY starling.keys
    ADD CONSTRAINT keys_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY starling.membership_changes
    ADD CONSTRAINT membership_changes_pkey PRIMARY KEY (added, id);
ALTER TABLE ONLY starling.membership_counts
    ADD CONSTRAINT membership_counts_pkey PRIMARY KEY (member, id);
ALTER TABLE ONLY starling.membership_progress
    ADD CONSTRAINT membership_progress_pkey PRIMARY KEY (one);
ALTER TABLE ONLY starling.memberships
    ADD CONSTRAINT memberships_pkey PRIMARY KEY (channel, member);
ALTER TABLE ONLY starling.messages
    ADD CONSTRAINT messages_pkey PRIMARY KEY (mid);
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
ALTER TABLE ONLY starling.retention
    ADD CONSTRAINT retention_pkey PRIMARY KEY (one);
CREATE INDEX changes_at ON starling.changes USING btree (at);
CREATE INDEX changes_member ON starling.changes USING btree (member) WHERE (member IS NOT NULL);
CREATE INDEX copies_original ON starling.copies USING btree (original);
CREATE INDEX keys_at ON starling.keys USING btree (at);
CREATE INDEX memberships_member ON starling.memberships USING btree (member, channel);
CREATE INDEX messages_about ON starling.messages USING btree (about, channel, at, boot, number) WHERE (about IS NOT NULL);
CREATE INDEX messages_at ON starling.messages USING btree (at);
CREATE INDEX messages_channel ON starling.messages USING btree (channel, at, boot, number);
CREATE INDEX messages_main ON starling.messages USING btree (channel, at, boot, ((number - 0))) WHERE ((about IS NULL) AND (payload IS NOT NULL));
CREATE INDEX messages_main_deleted ON starling.messages USING btree (channel, at, boot, ((number - 0))) WHERE ((about IS NULL) AND (payload IS NULL));
CREATE INDEX messages_sender ON starling.messages USING btree (sender) WHERE (sender IS NOT NULL);
CREATE INDEX messages_types ON starling.messages USING btree (about, channel, type COLLATE "C") WHERE ((about IS NOT NULL) AND (payload IS NOT NULL) AND (type <> ''::text));
CREATE INDEX messages_undeleted ON starling.messages USING btree (channel, at, boot, ((number + 0))) WHERE (payload IS NOT NULL);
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
REVOKE ALL ON FUNCTION starling.set_member(channel text, member text, role text, data anycompatible, muted boolean, caught_up boolean) FROM PUBLIC;
