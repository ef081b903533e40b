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
CREATE FUNCTION starling.gateway_add_mentions_e40de30d57cf(text[], text[], boolean[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH added AS (
		INSERT INTO starling.mentions (mid, member, channel, since, about, at, boot, number, is_direct, is_read)
		SELECT x.mid, x.member, x.channel, s.since, x.about, x.at, x.boot, x.number, n.is_direct,
			x.about <> '' AND (SELECT (t.at, t.boot, t.number) >= (x.at, x.boot, x.number) FROM starling.thread_reads t
		WHERE t.member = x.member AND t.channel = x.channel AND t.about = x.about) IS true
		FROM unnest($1::text[], $2::text[], $3::boolean[]) n (mid, member, is_direct), LATERAL (
			SELECT mid, n.member, channel, coalesce(about, '') AS about, at, boot, number FROM starling.messages m
			WHERE m.mid = n.mid AND (payload IS NOT NULL AND xmin = pg_current_xact_id()::xid AND xmax = 0) IS true LIMIT 1
		) x, LATERAL (
			SELECT since, caught_up FROM starling.memberships s WHERE s.channel = x.channel AND s.member = x.member LIMIT 1
		) s WHERE (x.at > s.caught_up) IS NOT false AND NOT (SELECT e.at >= x.at FROM starling.erasures e
		WHERE e.hash = sha256(convert_to(x.member, 'UTF8'))) IS true
		ON CONFLICT DO NOTHING RETURNING channel, member, about
	) INSERT INTO starling.membership_changes (added, private, id, channel, member)
		SELECT true AS added, true AS private, starling.next_change(), channel, member FROM added WHERE about <> '' RETURNING true; END $_$;
COMMENT ON FUNCTION starling.gateway_add_mentions_e40de30d57cf(text[], text[], boolean[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_add_uses_ceaa07ed4db7(text[], text[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY INSERT INTO starling.file_uses AS u (mid, id)
	SELECT DISTINCT m.mid, f.id FROM unnest($1::text[], $2::text[]) listed (mid, id), LATERAL (
		SELECT mid, channel, sender FROM starling.messages m
		WHERE m.mid = coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = listed.mid
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), listed.mid) AND (payload IS NOT NULL) IS true LIMIT 1
	) m, LATERAL (SELECT id, channel, uploader FROM starling.files f WHERE f.id = listed.id LIMIT 1) f
	WHERE f.channel = m.channel AND (m.sender IS NULL OR m.sender = f.uploader)
	ON CONFLICT (mid, id) DO UPDATE SET dropped = NULL WHERE u.dropped IS NOT NULL RETURNING true; END $_$;
COMMENT ON FUNCTION starling.gateway_add_uses_ceaa07ed4db7(text[], text[]) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_count_mentions_3216fb0c425c(text[], integer[], integer[], integer[], text[], timestamp with time zone[], bigint[], bigint[], bigint, OUT bigint[], OUT text[]) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT coalesce(channels, '{}'), coalesce(threads, '{}')
	FROM unnest($1::text[], $2::int[], $3::int[], $4::int[]) q (member, first, last, most), LATERAL (
		SELECT array_agg(n - 1) AS channels, array_agg(about) AS threads FROM (
			SELECT c.n, unread.about FROM unnest(($5::text[])[q.first:q.last], ($6::timestamptz[])[q.first:q.last],
	($7::bigint[])[q.first:q.last], ($8::bigint[])[q.first:q.last]) WITH ORDINALITY c (channel, at, boot, number, n), LATERAL (
				SELECT member, channel FROM starling.mentions x
				WHERE x.member = q.member AND x.channel = c.channel AND NOT x.is_read ORDER BY x.since LIMIT 1
			) x, LATERAL (
				SELECT member, channel, since, muted FROM starling.memberships s
				WHERE s.member = x.member AND s.channel = x.channel AND NOT CASE WHEN s.hidden IS NULL THEN false ELSE (
	SELECT true FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden
		AND (m.about IS NULL OR (
			SELECT is_direct FROM starling.mentions named WHERE named.mid = m.mid AND (named.member = s.member) IS true))
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) IS NULL END LIMIT 1
			) s, LATERAL (
				SELECT c.at, c.boot, c.number UNION ALL SELECT at, boot, number FROM (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r
				ORDER BY at DESC, boot DESC, number DESC LIMIT 1
			) r, LATERAL (
				SELECT x.about FROM unnest(CASE WHEN s.muted THEN '{t}' ELSE '{t,f}'::boolean[] END) kind, LATERAL (
		SELECT ctid AS place, * FROM starling.mentions x
		WHERE x.member = s.member AND x.channel = s.channel AND x.since = s.since AND x.is_direct = kind AND NOT x.is_read
			AND (x.about, x.at) >= ('', coalesce(r.at, '-infinity')) AND (x.about <> '' OR ((x.at, x.boot, x.number) > (r.at, r.boot, r.number)) IS NOT false)
		ORDER BY x.about, x.at OFFSET 0) x
				WHERE (x.about = '' OR NOT (SELECT (t.at, t.boot, t.number) >= (x.at, x.boot, x.number) FROM starling.thread_reads t
		WHERE t.member = x.member AND t.channel = x.channel AND t.about = x.about) IS true) AND (SELECT payload IS NOT NULL FROM starling.messages WHERE mid = x.mid) IS true LIMIT $9
			) unread LIMIT q.most
		) found
	) found; END $_$;
COMMENT ON FUNCTION starling.gateway_count_mentions_3216fb0c425c(text[], integer[], integer[], integer[], text[], timestamp with time zone[], bigint[], bigint[], bigint, OUT bigint[], OUT text[]) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_drop_uses_f6677d6576bc(text[], text[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY UPDATE starling.file_uses SET dropped = now() WHERE ctid = ANY (ARRAY(
		SELECT place FROM unnest($1::text[], $2::text[]) changed (mid, ids), LATERAL (
			SELECT ctid AS place FROM starling.file_uses u WHERE u.mid = coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = changed.mid
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), changed.mid)
				AND (dropped IS NULL AND u.id <> ALL (string_to_array(changed.ids, chr(10)))) IS true
			FOR UPDATE SKIP LOCKED
		) u)) RETURNING true; END $_$;
COMMENT ON FUNCTION starling.gateway_drop_uses_f6677d6576bc(text[], text[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_find_3a858c2f280a(text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload FROM starling.messages m
		WHERE mid = coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = $1
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), $1) AND (channel = $2) IS true; END $_$;
COMMENT ON FUNCTION starling.gateway_find_3a858c2f280a(text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_find_file_e05d9fbf8383(text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT text, OUT timestamp with time zone, OUT boolean, OUT integer, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT f.id, f.channel, coalesce(f.uploader, ''), f.name, f.size, coalesce(f.type, ''), f.created,
	f.in_bucket, f.attempt,
		(SELECT bool_and(dropped IS NOT NULL) FROM (
			SELECT dropped FROM starling.file_uses u WHERE u.id = ANY (ARRAY[f.id]) ORDER BY u.id LIMIT 1000) u) IS true
	FROM starling.files f WHERE id = $1 AND NOT is_gone; END $_$;
COMMENT ON FUNCTION starling.gateway_find_file_e05d9fbf8383(text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT text, OUT timestamp with time zone, OUT boolean, OUT integer, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_find_reads_0cd6b1d986ca(text[], text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT timestamp with time zone, OUT bigint) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), s.member, s.channel,
		(SELECT caught_up FROM starling.memberships m WHERE m.member = s.member AND m.channel = s.channel), n
	FROM unnest($1::text[], $2::text[]) WITH ORDINALITY s (member, channel, n)
	LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true; END $_$;
COMMENT ON FUNCTION starling.gateway_find_reads_0cd6b1d986ca(text[], text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT timestamp with time zone, OUT bigint) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_has_index_work_bd2599c001dc(text, timestamp with time zone) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT coalesce((
	SELECT rules <> $1 OR channel IS NOT NULL OR until < $2::timestamptz - interval '1 hour'
		OR (SELECT at <= $2 FROM starling.messages WHERE at > until ORDER BY at LIMIT 1) IS true
		OR (SELECT at <= $2 FROM starling.changes WHERE at > until ORDER BY at LIMIT 1) IS true
		OR (SELECT true FROM starling.search_queue ORDER BY channel, at LIMIT 1) IS true
	FROM starling.search_state), $1 <> ''); END $_$;
COMMENT ON FUNCTION starling.gateway_has_index_work_bd2599c001dc(text, timestamp with time zone) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_inboxes_792bcdfacbcb(text[], integer[], integer[], timestamp with time zone[], text[], integer[], text[], bigint, bigint, boolean[], OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT boolean, OUT timestamp with time zone, OUT text, OUT timestamp with time zone, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT json, OUT bigint, OUT bigint, OUT boolean, OUT json) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT q.n, r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), m.role, m.data, m.muted, m.is_hidden, m.caught_up,
		m.channel, m.ts, m.at, m.boot, coalesce(m.number, 0), coalesce(m.mid, ''), coalesce(m.type, ''),
	coalesce(m.sender, ''), coalesce(m.info::text, ''), coalesce(m.rev, 0), m.extra, CASE WHEN fits THEN payload END, counted, scanned, (
			SELECT true FROM (SELECT q.member, m.channel, m.since, m.muted) s, unnest(CASE WHEN s.muted THEN '{t}' ELSE '{t,f}'::boolean[] END) kind, LATERAL (
		SELECT ctid AS place, * FROM starling.mentions x
		WHERE x.member = s.member AND x.channel = s.channel AND x.since = s.since AND x.is_direct = kind AND NOT x.is_read
			AND (x.about, x.at) >= ('', coalesce(r.at, '-infinity')) AND (x.about <> '' OR ((x.at, x.boot, x.number) > (r.at, r.boot, r.number)) IS NOT false)
		ORDER BY x.about, x.at OFFSET 0) x LIMIT 1) IS true,
		(SELECT data FROM starling.room_data d WHERE d.channel = m.channel)
	FROM unnest($1::text[], $2::int[], $3::int[], $4::timestamptz[], $5::text[], $6::int[], $10::boolean[])
		WITH ORDINALITY q (member, first, last, at, channel, most, with_hidden, n), LATERAL (
		SELECT *, sum(pg_column_size(payload)) OVER (ROWS UNBOUNDED PRECEDING) - pg_column_size(payload) < $8 AS fits FROM (
			SELECT s.*, greatest(s.since, m.at) AS ts, m.*
			FROM unnest(($7::text[])[q.first:q.last]) c (channel), LATERAL (
				SELECT channel, since, role, data, muted, caught_up, hidden_until, CASE WHEN s.hidden IS NULL THEN false ELSE (
	SELECT true FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden
		AND (m.about IS NULL OR (
			SELECT is_direct FROM starling.mentions named WHERE named.mid = m.mid AND (named.member = s.member) IS true))
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) IS NULL END is_hidden
				FROM starling.memberships s WHERE s.member = q.member AND s.channel = c.channel LIMIT 1
			) s LEFT JOIN LATERAL (
				SELECT at, boot, number, mid, type, sender, info, rev, extra, payload FROM starling.messages m
				WHERE m.channel = ANY (ARRAY[s.channel]) AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
			) m ON (m.at > s.hidden_until) IS NOT false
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
COMMENT ON FUNCTION starling.gateway_inboxes_792bcdfacbcb(text[], integer[], integer[], timestamp with time zone[], text[], integer[], text[], bigint, bigint, boolean[], OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT boolean, OUT timestamp with time zone, OUT text, OUT timestamp with time zone, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT json, OUT bigint, OUT bigint, OUT boolean, OUT json) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_last_changes_2fa68c2635e7(text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT at, boot, number, given.mid FROM unnest($1::text[]) given (mid), LATERAL (
		SELECT at, boot, number FROM starling.changes last WHERE last.mid = coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = given.mid
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), given.mid) LIMIT 1) found; END $_$;
COMMENT ON FUNCTION starling.gateway_last_changes_2fa68c2635e7(text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_list_mentions_b7093180cfd9(text, timestamp with time zone, bigint, bigint, bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT x.at, x.boot, x.number, x.channel, x.mid, x.about, coalesce(s.role, ''), s.is_unread IS true FROM (
			SELECT * FROM starling.mentions x
			WHERE (x.member, x.at, x.boot, x.number) < ($1::text, $2::timestamptz, $3::bigint, $4::bigint) AND x.member >= $1
			ORDER BY x.member DESC, x.at DESC, x.boot DESC, x.number DESC LIMIT $5
		) x LEFT JOIN LATERAL (
			SELECT s.role, NOT s.is_hidden AND NOT x.is_read AND CASE WHEN x.about = '' THEN ((x.at, x.boot, x.number) > (r.at, r.boot, r.number)) IS NOT false
		ELSE NOT (SELECT (t.at, t.boot, t.number) >= (x.at, x.boot, x.number) FROM starling.thread_reads t
		WHERE t.member = x.member AND t.channel = x.channel AND t.about = x.about) IS true END AS is_unread
			FROM (SELECT *, CASE WHEN s.hidden IS NULL THEN false ELSE (
	SELECT true FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden
		AND (m.about IS NULL OR (
			SELECT is_direct FROM starling.mentions named WHERE named.mid = m.mid AND (named.member = s.member) IS true))
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) IS NULL END AS is_hidden FROM (SELECT * FROM starling.memberships s
		WHERE s.channel = x.channel AND s.member = x.member AND s.since = x.since LIMIT 1) s OFFSET 0) s
			LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true
			WHERE (x.is_direct OR NOT (s.muted OR s.is_hidden)) AND (SELECT payload IS NOT NULL FROM starling.messages WHERE mid = x.mid) IS true LIMIT 1
		) s ON true; END $_$;
COMMENT ON FUNCTION starling.gateway_list_mentions_b7093180cfd9(text, timestamp with time zone, bigint, bigint, bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_members_48738983ce01(text, text, bigint, boolean, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT text, OUT timestamp with time zone) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), s.role, CASE WHEN $4::boolean THEN s.data END, s.muted AND $4, s.member,
		CASE WHEN $4 THEN s.hidden_until END
	FROM starling.memberships s LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true
	WHERE s.channel = ANY (ARRAY[$1]) AND s.member > $2 ORDER BY s.channel, s.member LIMIT $3; END $_$;
COMMENT ON FUNCTION starling.gateway_members_48738983ce01(text, text, bigint, boolean, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT text, OUT timestamp with time zone) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_messages_9132586a9c6f(text[], bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload FROM (
		SELECT m.*, n, sum(octet_length(payload::text)) OVER (ROWS UNBOUNDED PRECEDING) used
		FROM unnest($1::text[]) WITH ORDINALITY w (mid, n),
			LATERAL (SELECT * FROM starling.messages m WHERE m.mid = w.mid LIMIT 1) m
	) m WHERE n <= 2 OR used <= $2; END $_$;
COMMENT ON FUNCTION starling.gateway_messages_9132586a9c6f(text[], bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_messages_at_57258cb232d2(text[], timestamp with time zone[], bigint[], bigint[], bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, used >= $5 FROM (
		SELECT m.*, size, sum(size) OVER (ROWS UNBOUNDED PRECEDING) used
		FROM unnest($1::text[], $2::timestamptz[], $3::bigint[], $4::bigint[])
	WITH ORDINALITY p (channel, at, boot, number, n), LATERAL (
	SELECT * FROM starling.messages m
	WHERE m.channel = ANY (ARRAY[p.channel]) AND m.at = p.at AND m.boot = p.boot AND m.number >= p.number
		AND m.number <= p.number AND (m.payload IS NOT NULL) IS true
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) m, octet_length(m.payload::text) size
	) m WHERE used - size < $5; END $_$;
COMMENT ON FUNCTION starling.gateway_messages_at_57258cb232d2(text[], timestamp with time zone[], bigint[], bigint[], bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_new_drafts_33eaff75f36f(bigint, text, OUT xid8, OUT bigint, OUT text, OUT integer, OUT integer) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT xid, id, mid::text, pg_column_size(payload), hashtext(channel) FROM starling.outbox WHERE xid >= pg_snapshot_xmax($2::text::pg_snapshot)
		OR xid = ANY (ARRAY(SELECT pg_snapshot_xip($2::text::pg_snapshot))) ORDER BY id LIMIT $1; END $_$;
COMMENT ON FUNCTION starling.gateway_new_drafts_33eaff75f36f(bigint, text, OUT xid8, OUT bigint, OUT text, OUT integer, OUT integer) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_other_ids_6614de5278b2(text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT at, boot, number, mid, asked FROM unnest($1::text[]) asked, LATERAL (
			SELECT coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = asked
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), asked) OFFSET 0
		) its (row), LATERAL (
			SELECT at, boot, number, mid FROM starling.messages WHERE mid = its.row
			UNION ALL SELECT at, hashtextextended(mid, 0), 0, mid FROM starling.copies WHERE original = its.row
		) other WHERE mid <> asked; END $_$;
COMMENT ON FUNCTION starling.gateway_other_ids_6614de5278b2(text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_page_252619b58c61(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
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
		) size, LATERAL (SELECT * FROM starling.messages WHERE about = ANY (ARRAY[coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = $7
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), $7)]) AND channel = $6
			AND (at, boot, number) > (p.at, p.boot, p.number)
			AND payload IS NOT NULL ORDER BY about ASC, at ASC, boot ASC, number ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_252619b58c61(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_2f160154e68a(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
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
		) size, LATERAL (SELECT * FROM starling.messages WHERE about = ANY (ARRAY[coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = $7
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), $7)]) AND channel = $6
			AND (at, boot, number) < (p.at, p.boot, p.number)
			AND true ORDER BY about DESC, at DESC, boot DESC, number DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_2f160154e68a(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_page_ec808a02d4d8(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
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
		) size, LATERAL (SELECT * FROM starling.messages WHERE about = ANY (ARRAY[coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = $7
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), $7)]) AND channel = $6
			AND (at, boot, number) > (p.at, p.boot, p.number)
			AND true ORDER BY about ASC, at ASC, boot ASC, number ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_ec808a02d4d8(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_page_eee7c3cb557b(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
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
		) size, LATERAL (SELECT * FROM starling.messages WHERE about = ANY (ARRAY[coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = $7
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), $7)]) AND channel = $6
			AND (at, boot, number) < (p.at, p.boot, p.number)
			AND payload IS NOT NULL ORDER BY about DESC, at DESC, boot DESC, number DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_eee7c3cb557b(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_ranks_f49324e6bd7f(text, bigint, OUT text, OUT timestamp with time zone, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT s.channel, greatest(s.since, (
		SELECT m.at FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
	)), s.role, CASE WHEN s.hidden IS NULL THEN false ELSE (
	SELECT true FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden
		AND (m.about IS NULL OR (
			SELECT is_direct FROM starling.mentions named WHERE named.mid = m.mid AND (named.member = s.member) IS true))
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) IS NULL END
	FROM starling.memberships s WHERE s.member = ANY (ARRAY[$1]) ORDER BY s.member, s.channel LIMIT $2; END $_$;
COMMENT ON FUNCTION starling.gateway_ranks_f49324e6bd7f(text, bigint, OUT text, OUT timestamp with time zone, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_revise_mentions_dab8ddd1e2c2(text[], bigint[], text[], text[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH found AS MATERIALIZED (
		SELECT x.*, m.is_deleted OR x.member <> ALL (string_to_array(c.members, chr(10))) AS is_dropped,
			x.is_direct AND x.member <> ALL (string_to_array(c.direct, chr(10))) AS is_lowered
		FROM unnest($1::text[], $2::bigint[], $3::text[], $4::text[]) c (mid, rev, members, direct), LATERAL (
			SELECT mid, payload IS NULL AS is_deleted FROM starling.messages m
			WHERE m.mid = coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = c.mid
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), c.mid) AND (payload IS NULL OR m.rev = c.rev) IS true LIMIT 1
		) m, LATERAL (
			SELECT ctid AS place, channel, member, about, at, is_direct FROM starling.mentions x
			WHERE x.mid = m.mid FOR UPDATE SKIP LOCKED
		) x
	), dropped AS (
		DELETE FROM starling.mentions WHERE ctid = ANY (ARRAY(SELECT place FROM found WHERE is_dropped))
	), lowered AS (
		UPDATE starling.mentions SET is_direct = false
		WHERE ctid = ANY (ARRAY(SELECT place FROM found WHERE is_lowered AND NOT is_dropped))
	), shown AS (
		UPDATE starling.memberships SET hidden = NULL WHERE ctid = ANY (ARRAY(SELECT s.ctid FROM found x, LATERAL (
			SELECT ctid FROM starling.memberships s WHERE s.channel = x.channel AND s.member = x.member AND s.hidden < x.at
			FOR UPDATE SKIP LOCKED
		) s WHERE x.is_lowered))
	) INSERT INTO starling.membership_changes (added, private, id, channel, member)
		SELECT true AS added, true AS private, starling.next_change(), channel, member FROM found WHERE about <> '' RETURNING true; END $_$;
COMMENT ON FUNCTION starling.gateway_revise_mentions_dab8ddd1e2c2(text[], bigint[], text[], text[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_roles_ce6117efafee(text[], text[], OUT bigint, OUT text, OUT timestamp with time zone) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT n, role, hidden_until
	FROM unnest($1::text[], $2::text[]) WITH ORDINALITY wanted (channel, member, n),
	LATERAL (SELECT role, hidden_until FROM starling.memberships m
		WHERE m.channel = wanted.channel AND m.member = wanted.member LIMIT 1) m; END $_$;
COMMENT ON FUNCTION starling.gateway_roles_ce6117efafee(text[], text[], OUT bigint, OUT text, OUT timestamp with time zone) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_scan_blocks_6bac5b5d913d(text[], timestamp with time zone[], bigint[], bigint[], bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT boolean, OUT bytea) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT p.n - 1, b.at, b.boot, b.number, b.i = $5::bigint, b.entries FROM unnest($1::text[], $2::timestamptz[], $3::bigint[], $4::bigint[])
	WITH ORDINALITY p (channel, at, boot, number, n), LATERAL (
		SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) i FROM (
			SELECT at, boot, number, CASE WHEN get_bit(filter, $6::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $7::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $8::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $9::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $10::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $11::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $12::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $13::bigint % (8 * length(filter))) = 1 THEN entries END AS entries
			FROM starling.search_blocks b
			WHERE (b.channel, b.at, b.boot, b.number) < (p.channel, p.at, p.boot, p.number) AND b.channel >= p.channel
			ORDER BY b.channel DESC, b.at DESC, b.boot DESC, b.number DESC LIMIT $5
		) b
	) b WHERE b.entries IS NOT NULL OR b.i = $5; END $_$;
COMMENT ON FUNCTION starling.gateway_scan_blocks_6bac5b5d913d(text[], timestamp with time zone[], bigint[], bigint[], bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT boolean, OUT bytea) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_totals_4216a6fa63c2(text[], integer[], integer[], integer[], text[], timestamp with time zone[], bigint[], bigint[], bigint) RETURNS SETOF bigint[]
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT ARRAY(
		SELECT c.n - 1 FROM unnest(($5::text[])[q.first:q.last], ($6::timestamptz[])[q.first:q.last],
	($7::bigint[])[q.first:q.last], ($8::bigint[])[q.first:q.last]) WITH ORDINALITY c (channel, at, boot, number, n), LATERAL (
			SELECT member, channel, caught_up FROM starling.memberships s
			WHERE s.member = q.member AND s.channel = c.channel AND NOT muted AND NOT CASE WHEN s.hidden IS NULL THEN false ELSE (
	SELECT true FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden
		AND (m.about IS NULL OR (
			SELECT is_direct FROM starling.mentions named WHERE named.mid = m.mid AND (named.member = s.member) IS true))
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
	) FROM unnest($1::text[], $2::int[], $3::int[], $4::int[]) q (member, first, last, most); END $_$;
COMMENT ON FUNCTION starling.gateway_totals_4216a6fa63c2(text[], integer[], integer[], integer[], text[], timestamp with time zone[], bigint[], bigint[], bigint) IS 'Only for gateways, which create it again if it is missing';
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
COMMENT ON TABLE starling.format IS 'Format 14';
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
    caught_up timestamp(3) with time zone,
    hidden_until timestamp(3) with time zone
);
COMMENT ON TABLE starling.memberships IS 'Members of channels. Change it only with the functions';
COMMENT ON COLUMN starling.memberships.hidden IS 'The inbox leaves the channel out until it has a later message';
COMMENT ON COLUMN starling.memberships.caught_up IS 'Messages up to this time do not count as unread';
COMMENT ON COLUMN starling.memberships.hidden_until IS 'The member may not see messages up to this time';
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
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4', '2027-01-04 10:24:57.404+00', 7537084901382064626, 8, 'ann');
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-5', '2027-01-04 10:24:57.406+00', 7537084901382064626, 9, 'ann');
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-d', '2027-01-04 10:24:57.618+00', 7537084901382064626, 117, 'ann');
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-e', '2027-01-04 10:24:57.622+00', 7537084901382064626, 118, 'ann');
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-7', '2027-01-04 10:24:57.629+00', 7537084901382064626, 119, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-g', '2027-01-04 10:24:57.643+00', 7537084901382064626, 120, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3e', '2027-01-04 10:24:57.674+00', 7537084901382064626, 126, 'ann');
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3i', '2027-01-04 10:24:57.678+00', 7537084901382064626, 128, 'bob');
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3m', '2027-01-04 10:24:58.783+00', 7537084901382064626, 134, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3o', '2027-01-04 10:24:58.884+00', 7537084901382064626, 138, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3q', '2027-01-04 10:24:59.003+00', 7537084901382064626, 142, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3s', '2027-01-04 10:24:59.373+00', 7537084901382064626, 145, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3u', '2027-01-04 10:24:59.63+00', 7537084901382064626, 148, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3v', '2027-01-04 10:25:04.702+00', 7537084901382064626, 151, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3x', '2027-01-04 10:25:04.775+00', 7537084901382064626, 155, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-3z', '2027-01-04 10:25:04.84+00', 7537084901382064626, 159, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-41', '2027-01-04 10:25:04.902+00', 7537084901382064626, 163, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-43', '2027-01-04 10:25:04.973+00', 7537084901382064626, 167, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-45', '2027-01-04 10:25:05.038+00', 7537084901382064626, 171, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-47', '2027-01-04 10:25:05.108+00', 7537084901382064626, 175, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-49', '2027-01-04 10:25:05.181+00', 7537084901382064626, 179, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4b', '2027-01-04 10:25:05.256+00', 7537084901382064626, 183, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4d', '2027-01-04 10:25:05.331+00', 7537084901382064626, 187, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4f', '2027-01-04 10:25:05.399+00', 7537084901382064626, 191, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4h', '2027-01-04 10:25:05.478+00', 7537084901382064626, 195, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4j', '2027-01-04 10:25:05.551+00', 7537084901382064626, 199, 'ann');
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4n', '2027-01-04 10:25:06.632+00', 7537084901382064626, 204, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4o', '2027-01-04 10:25:06.644+00', 7537084901382064626, 205, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4r', '2027-01-04 10:25:06.664+00', 7537084901382064626, 210, NULL);
INSERT INTO starling.changes VALUES ('3jc664mkjy9yq-4s', '2027-01-04 10:25:06.67+00', 7537084901382064626, 211, NULL);
INSERT INTO starling.erasures VALUES ('\x85262adf74518bbb70c7cb94cd6159d91669e5a81edf1efebd543eadbda9fa2b', '2027-01-04 10:24:57.627+00');
INSERT INTO starling.expiry VALUES (3153600000000000000, '4369-04-02 04:26:40+00 BC', NULL, 'retention', '61348b1d-3dca-4437-a3c3-5a629b0bbf2f');
INSERT INTO starling.file_parts VALUES ('shd2ufx7xp3piz6biyt4pw6oan', 0, '\x89504e470d0a1a0a0020697427732022c3bc2220f09f90a6');
INSERT INTO starling.file_parts VALUES ('tetz5iog3pao7sewyt3awhva6o', 0, '\x89504e470d0a1a0a0020697427732022c3bc2220f09f90a6');
INSERT INTO starling.file_state VALUES ('\xeb72b4039866e8762b2b916863ad8c7ea94f4e814290cbbb2b371a7676a17765', 20000, true);
INSERT INTO starling.file_uses VALUES ('3jc664mkjy9yq-4l', 'shd2ufx7xp3piz6biyt4pw6oan', NULL);
INSERT INTO starling.file_uses VALUES ('3jc664mkjy9yq-4p', 'tetz5iog3pao7sewyt3awhva6o', NULL);
INSERT INTO starling.files VALUES ('shd2ufx7xp3piz6biyt4pw6oan', 'room:1', 'tom', 'early.png', 24, 'image/png', '2027-01-04 10:25:06.618+00', false, 1, false, '2027-01-05 10:25:06.622+00');
INSERT INTO starling.files VALUES ('tetz5iog3pao7sewyt3awhva6o', 'room:1', 'tom', 'late.png', 24, 'image/png', '2027-01-04 10:25:06.653+00', false, 1, false, '2027-01-05 10:25:06.66+00');
INSERT INTO starling.format VALUES (14, 1, 'chat', true, 65536);
INSERT INTO starling.keys VALUES ('\x26b86f5952510f62dbaffdf7149553cf', '3jc664mkjy9yq-8', '2027-01-04 10:24:57.386+00');
INSERT INTO starling.keys VALUES ('\x2fa7403b922d095da724dbbc2802b9bb', '3jc664mkjy9yq-h', '2027-01-04 10:24:57.421+00');
INSERT INTO starling.keys VALUES ('\x06bac66e46413eeed23152063b95d445', '3jc664mkjy9yq-3m', '2027-01-04 10:24:58.686+00');
INSERT INTO starling.keys VALUES ('\x577d24872bb142128e76268cccbd6c99', '3jc664mkjy9yq-3o', '2027-01-04 10:24:58.803+00');
INSERT INTO starling.keys VALUES ('\xaf7d4bee6d49b9f5bb72e54ee8bf95a2', '3jc664mkjy9yq-3q', '2027-01-04 10:24:58.925+00');
INSERT INTO starling.keys VALUES ('\xdc6dd454aaf365b6863e8f498f60d0b5', '3jc664mkjy9yq-3s', '2027-01-04 10:24:59.367+00');
INSERT INTO starling.keys VALUES ('\x384f9819252caa48e49eddc25594e2d6', '3jc664mkjy9yq-3u', '2027-01-04 10:24:59.624+00');
INSERT INTO starling.keys VALUES ('\x539e0fe8176e9af23eec5f2b3cb27d67', '3jc664mkjy9yq-3x', '2027-01-04 10:25:04.716+00');
INSERT INTO starling.keys VALUES ('\x0fc67f96b289ec1deda56cf5475160d6', '3jc664mkjy9yq-3z', '2027-01-04 10:25:04.784+00');
INSERT INTO starling.keys VALUES ('\xf54890bc3e5ee77eb66bafbf9a2dca6e', '3jc664mkjy9yq-41', '2027-01-04 10:25:04.848+00');
INSERT INTO starling.keys VALUES ('\xd259edcfd977c17943f0ee78d070bd20', '3jc664mkjy9yq-43', '2027-01-04 10:25:04.917+00');
INSERT INTO starling.keys VALUES ('\x1b182ebdba12e3563d46b9abaebc3254', '3jc664mkjy9yq-45', '2027-01-04 10:25:04.979+00');
INSERT INTO starling.keys VALUES ('\xeea9caa3f0fddab1cd1849d62df3a0b7', '3jc664mkjy9yq-47', '2027-01-04 10:25:05.05+00');
INSERT INTO starling.keys VALUES ('\x6dcc770d8a4dc7a107c38d9da9a221c4', '3jc664mkjy9yq-49', '2027-01-04 10:25:05.125+00');
INSERT INTO starling.keys VALUES ('\xb615d63f0043dc2a46c2ed32e5f39c9a', '3jc664mkjy9yq-4b', '2027-01-04 10:25:05.202+00');
INSERT INTO starling.keys VALUES ('\x67c9ac2eb154fd8e75c7485763f9351b', '3jc664mkjy9yq-4d', '2027-01-04 10:25:05.275+00');
INSERT INTO starling.keys VALUES ('\xbbdb6544ed659c34269c35d2a2fac9d2', '3jc664mkjy9yq-4f', '2027-01-04 10:25:05.341+00');
INSERT INTO starling.keys VALUES ('\x2746548bb4ab897ed0e5a46f82fe5b65', '3jc664mkjy9yq-4h', '2027-01-04 10:25:05.42+00');
INSERT INTO starling.keys VALUES ('\x41a69fa0f9894805332b8b7a8cb0d070', '3jc664mkjy9yq-4j', '2027-01-04 10:25:05.492+00');
INSERT INTO starling.membership_progress VALUES (2100924949906357530, NULL, true);
INSERT INTO starling.memberships VALUES ('kept:thread', 'ann', '2027-01-04 10:24:57.654+00', 'member', NULL, false, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:thread', 'bob', '2027-01-04 10:24:57.659+00', 'member', NULL, false, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:long', 'bob', '2027-01-04 10:24:57.66+00', 'member', NULL, false, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:empty', 'bob', '2027-01-04 10:24:57.662+00', 'member', NULL, false, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:long', 'eve', '2027-01-04 10:24:57.665+00', 'member', NULL, false, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:empty', 'eve', '2027-01-04 10:24:57.665+00', 'member', NULL, false, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:thread', 'cy', '2027-01-04 10:25:06.585+00', 'moderator', NULL, false, NULL, '2027-01-04 10:24:57.719+00', NULL);
INSERT INTO starling.memberships VALUES ('kept:short', 'cy', '2027-01-04 10:25:06.587+00', 'member', '{"title":"ü 🐦"}', false, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:long', 'cy', '2027-01-04 10:25:06.589+00', 'member', NULL, true, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('kept:empty', 'cy', '2027-01-04 10:25:06.592+00', 'member', NULL, false, '-infinity', NULL, NULL);
INSERT INTO starling.memberships VALUES ('room:1', 'ida@room:1', '2027-01-04 10:25:06.605+00', 'member', '{"color":"teal"}', false, NULL, NULL, NULL);
INSERT INTO starling.memberships VALUES ('room:1', 'sue@room:1', '2027-01-04 10:25:06.651+00', 'member', NULL, false, NULL, '2027-01-04 10:25:06.631+00', '2027-01-04 10:25:06.631+00');
INSERT INTO starling.mentions VALUES ('3jc664mkjy9yq-4l', 'ida@room:1', 'room:1', '2027-01-04 10:25:06.605+00', '', '2027-01-04 10:25:06.623+00', 7537084901382064626, 200, true, false);
INSERT INTO starling.mentions VALUES ('3jc664mkjy9yq-4p', 'ida@room:1', 'room:1', '2027-01-04 10:25:06.605+00', '', '2027-01-04 10:25:06.66+00', 7537084901382064626, 206, true, false);
INSERT INTO starling.mentions VALUES ('3jc664mkjy9yq-4q', 'ida@room:1', 'room:1', '2027-01-04 10:25:06.605+00', '3jc664mkjy9yq-4p', '2027-01-04 10:25:06.661+00', 7537084901382064626, 207, false, false);
INSERT INTO starling.mentions VALUES ('3jc664mkjy9yq-4q', 'sue@room:1', 'room:1', '2027-01-04 10:25:06.651+00', '3jc664mkjy9yq-4p', '2027-01-04 10:25:06.661+00', 7537084901382064626, 207, false, false);
INSERT INTO starling.mentions VALUES ('3jc664mkjy9yq-4m', 'ida@room:1', 'room:1', '2027-01-04 10:25:06.605+00', '3jc664mkjy9yq-4l', '2027-01-04 10:25:06.629+00', 7537084901382064626, 201, false, true);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-6', 'kept:short', '2027-01-04 10:24:57.382+00', 7537084901382064626, 3, 'message', 'ann', '{"name":"name of ann"}', '"it''s \"ü\" \\ 🐦 \u0000"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-8', 'kept:short', '2027-01-04 10:24:57.386+00', 7537084901382064626, 5, 'message', 'bob', '{"name":"name of bob"}', '"with a key"', 0, '\x01016b0f336a633636346d6b6a793979712d320000', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-9', 'kept:short', '2027-01-04 10:24:57.389+00', 7537084901382064626, 6, 'message', NULL, NULL, '"no author"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4', 'kept:short', '2027-01-04 10:24:57.369+00', 7537084901382064626, 1, 'message', 'ann', '{"name":"name of ann"}', '"third"', 2, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-5', 'kept:short', '2027-01-04 10:24:57.382+00', 7537084901382064626, 2, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-f', 'kept:long', '2027-01-04 10:24:57.415+00', 7537084901382064626, 12, 'message', 'ann', '{"name":"name of ann"}', '"it''s \"ü\" \\ 🐦 \u0000"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-h', 'kept:long', '2027-01-04 10:24:57.421+00', 7537084901382064626, 14, 'message', 'bob', '{"name":"name of bob"}', '"with a key"', 0, '\x01016b0f336a633636346d6b6a793979712d620000', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-i', 'kept:long', '2027-01-04 10:24:57.422+00', 7537084901382064626, 15, 'message', NULL, NULL, '"no author"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-j', 'kept:long', '2027-01-04 10:24:57.422+00', 7537084901382064626, 16, 'message', NULL, NULL, '"0"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-k', 'kept:long', '2027-01-04 10:24:57.424+00', 7537084901382064626, 17, 'message', NULL, NULL, '"1"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-l', 'kept:long', '2027-01-04 10:24:57.425+00', 7537084901382064626, 18, 'message', NULL, NULL, '"2"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-m', 'kept:long', '2027-01-04 10:24:57.426+00', 7537084901382064626, 19, 'message', NULL, NULL, '"3"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-n', 'kept:long', '2027-01-04 10:24:57.441+00', 7537084901382064626, 20, 'message', NULL, NULL, '"4"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-o', 'kept:long', '2027-01-04 10:24:57.457+00', 7537084901382064626, 21, 'message', NULL, NULL, '"5"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-p', 'kept:long', '2027-01-04 10:24:57.474+00', 7537084901382064626, 22, 'message', NULL, NULL, '"6"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-q', 'kept:long', '2027-01-04 10:24:57.474+00', 7537084901382064626, 23, 'message', NULL, NULL, '"7"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-r', 'kept:long', '2027-01-04 10:24:57.475+00', 7537084901382064626, 24, 'message', NULL, NULL, '"8"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-s', 'kept:long', '2027-01-04 10:24:57.477+00', 7537084901382064626, 25, 'message', NULL, NULL, '"9"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-t', 'kept:long', '2027-01-04 10:24:57.477+00', 7537084901382064626, 26, 'message', NULL, NULL, '"10"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-u', 'kept:long', '2027-01-04 10:24:57.478+00', 7537084901382064626, 27, 'message', NULL, NULL, '"11"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-v', 'kept:long', '2027-01-04 10:24:57.479+00', 7537084901382064626, 28, 'message', NULL, NULL, '"12"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-w', 'kept:long', '2027-01-04 10:24:57.481+00', 7537084901382064626, 29, 'message', NULL, NULL, '"13"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-x', 'kept:long', '2027-01-04 10:24:57.482+00', 7537084901382064626, 30, 'message', NULL, NULL, '"14"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-y', 'kept:long', '2027-01-04 10:24:57.482+00', 7537084901382064626, 31, 'message', NULL, NULL, '"15"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-z', 'kept:long', '2027-01-04 10:24:57.483+00', 7537084901382064626, 32, 'message', NULL, NULL, '"16"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-10', 'kept:long', '2027-01-04 10:24:57.484+00', 7537084901382064626, 33, 'message', NULL, NULL, '"17"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-11', 'kept:long', '2027-01-04 10:24:57.485+00', 7537084901382064626, 34, 'message', NULL, NULL, '"18"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-12', 'kept:long', '2027-01-04 10:24:57.486+00', 7537084901382064626, 35, 'message', NULL, NULL, '"19"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-13', 'kept:long', '2027-01-04 10:24:57.487+00', 7537084901382064626, 36, 'message', NULL, NULL, '"20"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-14', 'kept:long', '2027-01-04 10:24:57.488+00', 7537084901382064626, 37, 'message', NULL, NULL, '"21"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-15', 'kept:long', '2027-01-04 10:24:57.489+00', 7537084901382064626, 38, 'message', NULL, NULL, '"22"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-16', 'kept:long', '2027-01-04 10:24:57.49+00', 7537084901382064626, 39, 'message', NULL, NULL, '"23"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-17', 'kept:long', '2027-01-04 10:24:57.491+00', 7537084901382064626, 40, 'message', NULL, NULL, '"24"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-18', 'kept:long', '2027-01-04 10:24:57.493+00', 7537084901382064626, 41, 'message', NULL, NULL, '"25"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-19', 'kept:long', '2027-01-04 10:24:57.494+00', 7537084901382064626, 42, 'message', NULL, NULL, '"26"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1a', 'kept:long', '2027-01-04 10:24:57.497+00', 7537084901382064626, 43, 'message', NULL, NULL, '"27"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1b', 'kept:long', '2027-01-04 10:24:57.498+00', 7537084901382064626, 44, 'message', NULL, NULL, '"28"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1c', 'kept:long', '2027-01-04 10:24:57.498+00', 7537084901382064626, 45, 'message', NULL, NULL, '"29"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1d', 'kept:long', '2027-01-04 10:24:57.499+00', 7537084901382064626, 46, 'message', NULL, NULL, '"30"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1e', 'kept:long', '2027-01-04 10:24:57.5+00', 7537084901382064626, 47, 'message', NULL, NULL, '"31"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1f', 'kept:long', '2027-01-04 10:24:57.501+00', 7537084901382064626, 48, 'message', NULL, NULL, '"32"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1g', 'kept:long', '2027-01-04 10:24:57.502+00', 7537084901382064626, 49, 'message', NULL, NULL, '"33"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1h', 'kept:long', '2027-01-04 10:24:57.502+00', 7537084901382064626, 50, 'message', NULL, NULL, '"34"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1i', 'kept:long', '2027-01-04 10:24:57.503+00', 7537084901382064626, 51, 'message', NULL, NULL, '"35"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1j', 'kept:long', '2027-01-04 10:24:57.503+00', 7537084901382064626, 52, 'message', NULL, NULL, '"36"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1k', 'kept:long', '2027-01-04 10:24:57.505+00', 7537084901382064626, 53, 'message', NULL, NULL, '"37"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1l', 'kept:long', '2027-01-04 10:24:57.505+00', 7537084901382064626, 54, 'message', NULL, NULL, '"38"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1m', 'kept:long', '2027-01-04 10:24:57.506+00', 7537084901382064626, 55, 'message', NULL, NULL, '"39"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1n', 'kept:long', '2027-01-04 10:24:57.506+00', 7537084901382064626, 56, 'message', NULL, NULL, '"40"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1o', 'kept:long', '2027-01-04 10:24:57.51+00', 7537084901382064626, 57, 'message', NULL, NULL, '"41"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1p', 'kept:long', '2027-01-04 10:24:57.51+00', 7537084901382064626, 58, 'message', NULL, NULL, '"42"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1q', 'kept:long', '2027-01-04 10:24:57.511+00', 7537084901382064626, 59, 'message', NULL, NULL, '"43"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1r', 'kept:long', '2027-01-04 10:24:57.512+00', 7537084901382064626, 60, 'message', NULL, NULL, '"44"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1s', 'kept:long', '2027-01-04 10:24:57.512+00', 7537084901382064626, 61, 'message', NULL, NULL, '"45"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1t', 'kept:long', '2027-01-04 10:24:57.514+00', 7537084901382064626, 62, 'message', NULL, NULL, '"46"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1u', 'kept:long', '2027-01-04 10:24:57.515+00', 7537084901382064626, 63, 'message', NULL, NULL, '"47"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1v', 'kept:long', '2027-01-04 10:24:57.515+00', 7537084901382064626, 64, 'message', NULL, NULL, '"48"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1w', 'kept:long', '2027-01-04 10:24:57.516+00', 7537084901382064626, 65, 'message', NULL, NULL, '"49"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1x', 'kept:long', '2027-01-04 10:24:57.521+00', 7537084901382064626, 66, 'message', NULL, NULL, '"50"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-d', 'kept:long', '2027-01-04 10:24:57.414+00', 7537084901382064626, 10, 'message', 'ann', '{"name":"name of ann"}', '"third"', 2, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-e', 'kept:long', '2027-01-04 10:24:57.414+00', 7537084901382064626, 11, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-7', 'kept:short', '2027-01-04 10:24:57.385+00', 7537084901382064626, 4, 'message', NULL, NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-g', 'kept:long', '2027-01-04 10:24:57.42+00', 7537084901382064626, 13, 'message', NULL, NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1y', 'kept:long', '2027-01-04 10:24:57.523+00', 7537084901382064626, 67, 'message', NULL, NULL, '"51"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-1z', 'kept:long', '2027-01-04 10:24:57.524+00', 7537084901382064626, 68, 'message', NULL, NULL, '"52"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-20', 'kept:long', '2027-01-04 10:24:57.525+00', 7537084901382064626, 69, 'message', NULL, NULL, '"53"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-21', 'kept:long', '2027-01-04 10:24:57.525+00', 7537084901382064626, 70, 'message', NULL, NULL, '"54"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-22', 'kept:long', '2027-01-04 10:24:57.526+00', 7537084901382064626, 71, 'message', NULL, NULL, '"55"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-23', 'kept:long', '2027-01-04 10:24:57.527+00', 7537084901382064626, 72, 'message', NULL, NULL, '"56"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-24', 'kept:long', '2027-01-04 10:24:57.527+00', 7537084901382064626, 73, 'message', NULL, NULL, '"57"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-25', 'kept:long', '2027-01-04 10:24:57.528+00', 7537084901382064626, 74, 'message', NULL, NULL, '"58"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-26', 'kept:long', '2027-01-04 10:24:57.529+00', 7537084901382064626, 75, 'message', NULL, NULL, '"59"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-27', 'kept:long', '2027-01-04 10:24:57.53+00', 7537084901382064626, 76, 'message', NULL, NULL, '"60"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-28', 'kept:long', '2027-01-04 10:24:57.531+00', 7537084901382064626, 77, 'message', NULL, NULL, '"61"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-29', 'kept:long', '2027-01-04 10:24:57.532+00', 7537084901382064626, 78, 'message', NULL, NULL, '"62"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2a', 'kept:long', '2027-01-04 10:24:57.536+00', 7537084901382064626, 79, 'message', NULL, NULL, '"63"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2b', 'kept:long', '2027-01-04 10:24:57.536+00', 7537084901382064626, 80, 'message', NULL, NULL, '"64"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2c', 'kept:long', '2027-01-04 10:24:57.537+00', 7537084901382064626, 81, 'message', NULL, NULL, '"65"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2d', 'kept:long', '2027-01-04 10:24:57.538+00', 7537084901382064626, 82, 'message', NULL, NULL, '"66"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2e', 'kept:long', '2027-01-04 10:24:57.541+00', 7537084901382064626, 83, 'message', NULL, NULL, '"67"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2f', 'kept:long', '2027-01-04 10:24:57.542+00', 7537084901382064626, 84, 'message', NULL, NULL, '"68"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2g', 'kept:long', '2027-01-04 10:24:57.542+00', 7537084901382064626, 85, 'message', NULL, NULL, '"69"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2h', 'kept:long', '2027-01-04 10:24:57.543+00', 7537084901382064626, 86, 'message', NULL, NULL, '"70"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2i', 'kept:long', '2027-01-04 10:24:57.544+00', 7537084901382064626, 87, 'message', NULL, NULL, '"71"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2j', 'kept:long', '2027-01-04 10:24:57.544+00', 7537084901382064626, 88, 'message', NULL, NULL, '"72"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2k', 'kept:long', '2027-01-04 10:24:57.545+00', 7537084901382064626, 89, 'message', NULL, NULL, '"73"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2l', 'kept:long', '2027-01-04 10:24:57.546+00', 7537084901382064626, 90, 'message', NULL, NULL, '"74"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2m', 'kept:long', '2027-01-04 10:24:57.547+00', 7537084901382064626, 91, 'message', NULL, NULL, '"75"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2n', 'kept:long', '2027-01-04 10:24:57.548+00', 7537084901382064626, 92, 'message', NULL, NULL, '"76"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2o', 'kept:long', '2027-01-04 10:24:57.548+00', 7537084901382064626, 93, 'message', NULL, NULL, '"77"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2p', 'kept:long', '2027-01-04 10:24:57.549+00', 7537084901382064626, 94, 'message', NULL, NULL, '"78"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2q', 'kept:long', '2027-01-04 10:24:57.55+00', 7537084901382064626, 95, 'message', NULL, NULL, '"79"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2r', 'kept:long', '2027-01-04 10:24:57.55+00', 7537084901382064626, 96, 'message', NULL, NULL, '"80"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2s', 'kept:long', '2027-01-04 10:24:57.553+00', 7537084901382064626, 97, 'message', NULL, NULL, '"81"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2t', 'kept:long', '2027-01-04 10:24:57.554+00', 7537084901382064626, 98, 'message', NULL, NULL, '"82"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2u', 'kept:long', '2027-01-04 10:24:57.555+00', 7537084901382064626, 99, 'message', NULL, NULL, '"83"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2v', 'kept:long', '2027-01-04 10:24:57.555+00', 7537084901382064626, 100, 'message', NULL, NULL, '"84"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2w', 'kept:long', '2027-01-04 10:24:57.556+00', 7537084901382064626, 101, 'message', NULL, NULL, '"85"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2x', 'kept:long', '2027-01-04 10:24:57.557+00', 7537084901382064626, 102, 'message', NULL, NULL, '"86"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2y', 'kept:long', '2027-01-04 10:24:57.557+00', 7537084901382064626, 103, 'message', NULL, NULL, '"87"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-2z', 'kept:long', '2027-01-04 10:24:57.57+00', 7537084901382064626, 104, 'message', NULL, NULL, '"88"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-30', 'kept:long', '2027-01-04 10:24:57.586+00', 7537084901382064626, 105, 'message', NULL, NULL, '"89"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-31', 'kept:long', '2027-01-04 10:24:57.602+00', 7537084901382064626, 106, 'message', NULL, NULL, '"90"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-32', 'kept:long', '2027-01-04 10:24:57.602+00', 7537084901382064626, 107, 'message', NULL, NULL, '"91"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-33', 'kept:long', '2027-01-04 10:24:57.603+00', 7537084901382064626, 108, 'message', NULL, NULL, '"92"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-34', 'kept:long', '2027-01-04 10:24:57.604+00', 7537084901382064626, 109, 'message', NULL, NULL, '"93"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-35', 'kept:long', '2027-01-04 10:24:57.604+00', 7537084901382064626, 110, 'message', NULL, NULL, '"94"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-36', 'kept:long', '2027-01-04 10:24:57.605+00', 7537084901382064626, 111, 'message', NULL, NULL, '"95"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-37', 'kept:long', '2027-01-04 10:24:57.608+00', 7537084901382064626, 112, 'message', NULL, NULL, '"96"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-38', 'kept:long', '2027-01-04 10:24:57.608+00', 7537084901382064626, 113, 'message', NULL, NULL, '"97"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-39', 'kept:long', '2027-01-04 10:24:57.609+00', 7537084901382064626, 114, 'message', NULL, NULL, '"98"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3a', 'kept:long', '2027-01-04 10:24:57.614+00', 7537084901382064626, 115, 'message', NULL, NULL, '"99"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3d', 'kept:thread', '2027-01-04 10:24:57.669+00', 7537084901382064626, 121, 'message', 'ann', '{"name":"name of ann"}', '"question"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3f', 'kept:thread', '2027-01-04 10:24:57.673+00', 7537084901382064626, 123, 'message', 'bob', '{"name":"name of bob"}', '"message"', 0, '\x010010336a633636346d6b6a793979712d33630000', '3jc664mkjy9yq-3d');
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3g', 'kept:thread', '2027-01-04 10:24:57.673+00', 7537084901382064626, 124, 'like', 'ann', '{"name":"name of ann"}', '"like"', 0, '\x010010336a633636346d6b6a793979712d33620000', '3jc664mkjy9yq-3f');
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3h', 'kept:thread', '2027-01-04 10:24:57.674+00', 7537084901382064626, 125, 'like', 'bob', '{"name":"name of bob"}', '"like"', 0, '\x010010336a633636346d6b6a793979712d33630000', '3jc664mkjy9yq-3e');
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3e', 'kept:thread', '2027-01-04 10:24:57.669+00', 7537084901382064626, 122, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3i', 'kept:thread', '2027-01-04 10:24:57.677+00', 7537084901382064626, 127, 'like', 'bob', NULL, NULL, 0, '\x010010336a633636346d6b6a793979712d33630000', '3jc664mkjy9yq-3d');
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3j', 'kept:thread', '2027-01-04 10:24:57.681+00', 7537084901382064626, 129, 'message', 'ann', '{"name":"name of ann"}', '"unread"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('43013cd9-b938-41b8-bea4-ada7aef18351', 'kept:thread', '2027-01-04 10:24:57.719+00', 7537084901382064626, 130, 'like', 'cy', '{"name": "Cy"}', '"SQL"', 0, '\x012434333031336364392d623933382d343162382d626561342d616461376165663138333531000000', '3jc664mkjy9yq-3d');
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3m', 'kept:ai:text', '2027-01-04 10:24:58.686+00', 7537084901382064626, 131, 'turn', 'ann', NULL, '{"message":{"id":"NRTzl9JOQfWdX381","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"1pm75phnrfrd01klekxekcwzfi","key":"1pm75phnrfrd01klekxekcwzfi","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a333337366435303230306536356231613933383634323064356463633530393339356164366337653437636364393738383066643537656635653235316135323663333262386536666366343239653134653237363935663464666536623639383662623932303636333238353935306431636639626236326435633536303600626f64793d66623766386437366634646565646636306137353933626434333664376132360000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3o', 'kept:ai:text', '2027-01-04 10:24:58.803+00', 7537084901382064626, 135, 'turn', 'ann', NULL, '{"message":{"id":"MyEY3YyXNthObawJ","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-1pm75phnrfrd01klekxekcwzfi","request":"15zwoj5131t51o1xr5ppkgnzabt","key":"15zwoj5131t51o1xr5ppkgnzabt","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a666433336638306337353430623933626665316239643531393439323766353337663139353833356635663035376465626435623636353430313737613135616663346664393762636539333639396136313134376464633335663733356433643366363333336661336539316537626366613237356666326634643734323300626f64793d66323432323538363338663032663238376563646433306164626431656332610000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3q', 'kept:ai:failed', '2027-01-04 10:24:58.925+00', 7537084901382064626, 139, 'turn', 'ann', NULL, '{"message":{"id":"VXxzq41KlePcExkv","role":"user","parts":[{"type":"text","text":"fail"}]},"after":null,"request":"t65m361ag4so71c9s0e7pc1r3y","key":"t65m361ag4so71c9s0e7pc1r3y","replaces":[],"state":"failed","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"error","errorText":"overloaded"},{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a613031623430326135633661643637613564323934343731663235343164616237613838343337663936313733363166396138303066373262666236336335383363323636663732663434616664363032373163356537386135333133343264613435383763323463623261656234623333653764633139373037316131336600626f64793d63623836653835666537313065343633313039626261303138333638343766340000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3s', 'kept:ai:python', '2027-01-04 10:24:59.367+00', 7537084901382064626, 143, 'turn', 'ann', NULL, '{"message":{"id":"ZX3yJcRDjR9i6nnL","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"1lht0tvob2lsf1n8jywu1xlmlav","key":"1lht0tvob2lsf1n8jywu1xlmlav","replaces":[],"state":"done","items":["plain text",{"type":"data-weather","data":{"degrees":3}}]}', 1, '\x01aa016170693a366165663464653363636266653630356432353261396337316261633064613138666633336632376637333436343037636437616630353262373462666335373134366431663830663866356439373837656136633631366638633033353534373633353538633463303065343933653161373766393034646562353763363100626f64793d39633661653431616239633731666534633030373662643633333731386464640000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3u', 'kept:ai:python', '2027-01-04 10:24:59.624+00', 7537084901382064626, 146, 'turn', 'ann', NULL, '{"message":{"id":"CW5tFE4uDUjx4hdI","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-1lht0tvob2lsf1n8jywu1xlmlav","request":"l9dkdbgspt7f1bs8iqkipop5m","key":"l9dkdbgspt7f1bs8iqkipop5m","replaces":[],"state":"done","items":["plain text",{"type":"data-weather","data":{"degrees":3}}]}', 1, '\x01aa016170693a306262616563353666356538323838376662373861376561393166323033373538646362326133306331626630626134373465313964393932313935376664303764383336393932653365343834633839663366643133393836363338366166356563336437663532333739323939643833323564636138383737383862316100626f64793d35383861363639396133383965616463656662663135383537393739363938390000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3v', 'kept:ai:lost', '2027-01-04 10:24:59.653+00', 7537084901382064626, 149, 'turn', 'ann', NULL, '{"message":{"id":"UbTLgDMTLAKTXqUF","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"w08nwf1qjcx5ht5smnghf1s7s","key":"w08nwf1qjcx5ht5smnghf1s7s","replaces":[],"state":"lost","items":["half an"]}', 1, '\x010000000005', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-47', 'kept:ai:edited', '2027-01-04 10:25:05.05+00', 7537084901382064626, 172, 'turn', 'ann', NULL, '{"message":{"id":"et7mro3r2TEyiBmx","role":"user","parts":[{"type":"text","text":"third"}]},"after":"answer-1a7tvp018g10dffkzf7dwaytav","request":"1r4tg9z1hwlekcokiq479xum7r","key":"1r4tg9z1hwlekcokiq479xum7r","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a383738393832303937633136323434313236316664613336633336613264306331323830306562363063373065653664646233353239396263363137613765356162626334633934666466646666393465333138373237616330353434376565303861366632356264633264303633366539326632666337396639653564653600626f64793d30633166323630613430353833646363303732356334653735376265643962320000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-49', 'kept:ai:edited', '2027-01-04 10:25:05.125+00', 7537084901382064626, 176, 'turn', 'ann', NULL, '{"message":{"id":"wGRlj2razXStIZGA","parts":[{"type":"text","text":"better"}],"role":"user"},"after":"answer-1oxwklx5ktpim1jiroowk7hst5","request":"1lvxgkqmgck1s8umahw8o57ls","key":"1lvxgkqmgck1s8umahw8o57ls","replaces":["1a7tvp018g10dffkzf7dwaytav/wGRlj2razXStIZGA","1a7tvp018g10dffkzf7dwaytav/answer-1a7tvp018g10dffkzf7dwaytav","1r4tg9z1hwlekcokiq479xum7r/et7mro3r2TEyiBmx","1r4tg9z1hwlekcokiq479xum7r/answer-1r4tg9z1hwlekcokiq479xum7r"],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a316262363735323261316365353864356261376233396166656232303333343765636438316163316565386330313030333230626262613163333037373665343432376464336563343938393539316161333038363036313736343431653835653030323362333762346636383831316532653465333832326663333137333100626f64793d61636663343135343436326231656636333661353636353734383466323430610000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4b', 'kept:ai:tools', '2027-01-04 10:25:05.202+00', 7537084901382064626, 180, 'turn', 'ann', NULL, '{"message":{"id":"oVVCzGmhpH6HKtdW","role":"user","parts":[{"type":"text","text":"locate"}]},"after":null,"request":"mi1asdmrb415i7k5s5xovcel","key":"mi1asdmrb415i7k5s5xovcel","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"tool-input-start","toolCallId":"locate","toolName":"locate","dynamic":false},{"type":"tool-input-delta","toolCallId":"locate","inputTextDelta":""},"{\"what\":\"nest\"}",{"type":"tool-input-available","toolCallId":"locate","toolName":"locate","input":{"what":"nest"}},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"tool-calls"}]}', 1, '\x01aa016170693a623437343961383033643365663962616162346663653334396261346630303864363135633464346633313164653466643434643932316234383133646636633463303836386634616662316238616235333731326135653762316262646434393135306333313931373536313964326232643739336662356562656561633600626f64793d62666362646564633133613231353330313936393736303566393338376361320000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3x', 'kept:ai:regenerated', '2027-01-04 10:25:04.716+00', 7537084901382064626, 152, 'turn', 'ann', NULL, '{"message":{"id":"qxkMNiaqelxmEN0B","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"1y8w69h183bmnzd9xlnc36l3vm","key":"1y8w69h183bmnzd9xlnc36l3vm","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a303130323664316665323531633063666262393464613764666165363834386433383763313262333862656137326430306338626430333364366466666562633865316632643332363234626162363738656632373532623238393935663031363439323230653537366163303866343034356334633864646130633638353100626f64793d36343532636664353334306532376365633466613066393337653166323235360000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-3z', 'kept:ai:regenerated', '2027-01-04 10:25:04.784+00', 7537084901382064626, 156, 'turn', 'ann', NULL, '{"message":{"id":"DUsUXdFzjeVoosLz","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-1y8w69h183bmnzd9xlnc36l3vm","request":"1hnd1lgl9fspl1r42il117a7q21","key":"1hnd1lgl9fspl1r42il117a7q21","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a646166373762616338373239616461633964663831353638626633313138333366313830663535653261316563306334353131613435326135353430653730633832396533623532666530653730653038323439356633613833323463393237343131366365646464386433383734383634383430333335363963656136623800626f64793d62653334323731663231336439383135633434623131333139626361323931610000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-41', 'kept:ai:regenerated', '2027-01-04 10:25:04.848+00', 7537084901382064626, 160, 'turn', 'ann', NULL, '{"message":{"id":"DUsUXdFzjeVoosLz","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-1y8w69h183bmnzd9xlnc36l3vm","request":"6zv1r419oep19xmkmvs4si3sb","key":"6zv1r419oep19xmkmvs4si3sb","replaces":["1hnd1lgl9fspl1r42il117a7q21/DUsUXdFzjeVoosLz","1hnd1lgl9fspl1r42il117a7q21/answer-1hnd1lgl9fspl1r42il117a7q21"],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a333062363161323735366632303138303030336333646132663732346332643830376130333836306264643834393561633062343931326164376564313062373938666638323633326434323234373232313632653134373535323966396638613530306136313235376262353031316630313733336132396361306432343500626f64793d33363634333139313037633134653030306631663933626237393163343833610000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-43', 'kept:ai:edited', '2027-01-04 10:25:04.917+00', 7537084901382064626, 164, 'turn', 'ann', NULL, '{"message":{"id":"9wTGLRi8BoUSIeBf","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"1oxwklx5ktpim1jiroowk7hst5","key":"1oxwklx5ktpim1jiroowk7hst5","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a343263336565373565393562306334316639373235633333666162666666616264626133633831616634663930313236383438623565663936643061366363323938633664363561353364356434623036646165326639343636303963356434613135303261623939626462353432303137333235366664343835616531623900626f64793d34363063343964353862383966613238366335323264333733653832383032650000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-45', 'kept:ai:edited', '2027-01-04 10:25:04.979+00', 7537084901382064626, 168, 'turn', 'ann', NULL, '{"message":{"id":"wGRlj2razXStIZGA","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-1oxwklx5ktpim1jiroowk7hst5","request":"1a7tvp018g10dffkzf7dwaytav","key":"1a7tvp018g10dffkzf7dwaytav","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a366530663865393034373861333238313830316433346263373762653136353962386461663662366430633766316537363230313761336236353238366130313530616666303330623736643264616638333863353033613834623933363361643837633363646234626564636664363339616634336261333337353532303700626f64793d65393430303237393132323164393062646331333261376230663363623236610000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4h', 'kept:ai:tools', '2027-01-04 10:25:05.42+00', 7537084901382064626, 192, 'turn', 'ann', NULL, '{"message":{"id":"answer-1lksxhh1u3cmcepe5ff4ynll0j","role":"assistant","parts":[{"type":"step-start"},{"type":"reasoning","id":"r","text":"thinking","state":"done"},{"type":"tool-remove","toolCallId":"remove","state":"approval-responded","input":{"what":"nest"},"approval":{"id":"aitxt-XLMhyxhwekeildgf3Stpwjmj","approved":true}},{"type":"text","text":"it''s \"ü\" 🐦","state":"done"}]},"after":"8TUYyStag7GvYDNK","request":"1grc0k05u6smghedtz918dpdoj","key":"after-3jc664mkjy9yq-4f","replaces":[],"state":"done","items":[{"type":"start"},{"type":"tool-output-available","toolCallId":"remove","output":"removed","dynamic":false},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a633939373137346561666532313137353832383833306536373066363131333938313362303135306137343461623737316434313036653163343738356432373239353335386532333733396630396264383437616235323264646234666136366166346664333861326163313866646233376264313266343566326436623300626f64793d65303531313664653563636431653064633539303763633434363534323033650000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4j', 'kept:ai:stopped', '2027-01-04 10:25:05.492+00', 7537084901382064626, 196, 'turn', 'ann', NULL, '{"message":{"id":"Wi3Nk3O3QVB4y9hG","role":"user","parts":[{"type":"text","text":"wait"}]},"after":null,"request":"vmimeg1j8v3v81ug2shymv0gy1","key":"vmimeg1j8v3v81ug2shymv0gy1","replaces":[],"state":"stopped","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦"]}', 1, '\x01aa016170693a613465633565653730393838306535386135333262353733366465366538633631623261343238306363313938326638656336616536326638356638643832333937393531393237353365323064306436383135363266303163323861363935336431393235373962333266613238623031653862666464323561366564313800626f64793d37383366666532366231376563333261393734346637346532386533656466340000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4d', 'kept:ai:tools', '2027-01-04 10:25:05.275+00', 7537084901382064626, 184, 'turn', 'ann', NULL, '{"message":{"id":"answer-mi1asdmrb415i7k5s5xovcel","role":"assistant","parts":[{"type":"step-start"},{"type":"reasoning","id":"r","text":"thinking","state":"done"},{"type":"tool-locate","toolCallId":"locate","state":"output-available","input":{"what":"nest"},"output":"in the tree"},{"type":"text","text":"it''s \"ü\" 🐦","state":"done"}]},"after":"oVVCzGmhpH6HKtdW","request":"10hogcc1jc6gjn5srsdb1kcs39","key":"after-3jc664mkjy9yq-4b","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a633435386636623030623836633532383266643930663436343963316464313638636532623665646366636231346264663830396331393662303265306331633962643062353735636565613437333332633564343964313566393561346364376664646630663533386361383666353633373030376463386233396661333100626f64793d64353761643734613664643830366239383131636563653833656533313663610000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4f', 'kept:ai:tools', '2027-01-04 10:25:05.341+00', 7537084901382064626, 188, 'turn', 'ann', NULL, '{"message":{"id":"8TUYyStag7GvYDNK","role":"user","parts":[{"type":"text","text":"remove"}]},"after":"answer-mi1asdmrb415i7k5s5xovcel","request":"1lksxhh1u3cmcepe5ff4ynll0j","key":"1lksxhh1u3cmcepe5ff4ynll0j","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"tool-input-start","toolCallId":"remove","toolName":"remove","dynamic":false},{"type":"tool-input-delta","toolCallId":"remove","inputTextDelta":""},"{\"what\":\"nest\"}",{"type":"tool-input-available","toolCallId":"remove","toolName":"remove","input":{"what":"nest"}},{"type":"tool-approval-request","approvalId":"aitxt-XLMhyxhwekeildgf3Stpwjmj","toolCallId":"remove"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"tool-calls"}]}', 1, '\x01aa016170693a336431303631316261616564626438313839623862663936316530646536316332343262626232363637656339656363363532393766616437373533333265316435316134383866643166363962636165323034636332353365316263383732366164613236333734383566663166613563393637303737376364373833306600626f64793d37613537376430336634353262666637633730643131356365623834346239310000000f', NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4l', 'room:1', '2027-01-04 10:25:06.623+00', 7537084901382064626, 200, 'message', 'tom', NULL, '{"files":[{"id":"shd2ufx7xp3piz6biyt4pw6oan","name":"early.png","size":24,"type":"image/png"}],"mentions":[{"id":"ida@room:1","name":"Ida"}],"text":"early invoice for @Ida"}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4m', 'room:1', '2027-01-04 10:25:06.629+00', 7537084901382064626, 201, 'message', 'tom', NULL, '{"notify":["ida@room:1","sue@room:1"],"text":"a reply"}', 0, NULL, '3jc664mkjy9yq-4l');
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4n', 'room:1', '2027-01-04 10:25:06.63+00', 7537084901382064626, 202, 'message', 'tom', NULL, '{"text":"early Rechnung über 請求書"}', 1, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4o', 'room:1', '2027-01-04 10:25:06.631+00', 7537084901382064626, 203, 'message', 'tom', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4p', 'room:1', '2027-01-04 10:25:06.66+00', 7537084901382064626, 206, 'message', 'tom', NULL, '{"files":[{"id":"tetz5iog3pao7sewyt3awhva6o","name":"late.png","size":24,"type":"image/png"}],"mentions":[{"id":"ida@room:1","name":"Ida"}],"text":"late invoice for @Ida"}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4q', 'room:1', '2027-01-04 10:25:06.661+00', 7537084901382064626, 207, 'message', 'tom', NULL, '{"notify":["ida@room:1","sue@room:1"],"text":"a reply"}', 0, NULL, '3jc664mkjy9yq-4p');
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4r', 'room:1', '2027-01-04 10:25:06.662+00', 7537084901382064626, 208, 'message', 'tom', NULL, '{"text":"late Rechnung über 請求書"}', 1, NULL, NULL);
INSERT INTO starling.messages VALUES ('3jc664mkjy9yq-4s', 'room:1', '2027-01-04 10:25:06.664+00', 7537084901382064626, 209, 'message', 'tom', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-3m');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-3o');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-3q');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-3s');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-3u');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-3v');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-3x');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-3z');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-41');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-43');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-45');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-47');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-49');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-4b');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-4d');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-4f');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-4h');
INSERT INTO starling.openings VALUES ('3jc664mkjy9yq-4j');
INSERT INTO starling.outbox OVERRIDING SYSTEM VALUE VALUES ('996', 2, '607ff9b4-2263-41f0-af15-29c72dd850ec', 'kept:outbox', 'message', 'shop', '"row 1"', NULL, NULL);
INSERT INTO starling.outbox OVERRIDING SYSTEM VALUE VALUES ('996', 3, '7472a446-797c-44ce-a2f4-85948e7b6631', 'kept:outbox', 'message', 'shop', '"row 2"', NULL, NULL);
INSERT INTO starling.owner VALUES ('default', true);
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (1, '0006643b-e6bd-fc4b-042a-8901268b458f', '2027-01-04 10:24:57.322636+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20000e9a3ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (2, '0006643b-e6be-c171-7de0-484c268b458f', '2027-01-04 10:24:57.373101+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2010099a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (3, '0006643b-e6be-e56c-c3de-e8f4268b458f', '2027-01-04 10:24:57.382453+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20200a6a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (4, '0006643b-e6be-e853-307d-c5d4268b458f', '2027-01-04 10:24:57.383047+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20300a6a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (5, '0006643b-e6be-f145-0213-231c268b458f', '2027-01-04 10:24:57.385356+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20400a9a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (6, '0006643b-e6be-f6bc-8cbc-66ba268b458f', '2027-01-04 10:24:57.386736+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20500aaa4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (7, '0006643b-e6bf-01c5-ab37-951c268b458f', '2027-01-04 10:24:57.389562+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20600ada4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (8, '0006643b-e6bf-0486-d485-85ab268b458f', '2027-01-04 10:24:57.39027+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20700aea4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (9, '0006643b-e6bf-3d24-425a-a880268b458f', '2027-01-04 10:24:57.405105+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20800bca4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (10, '0006643b-e6bf-4514-2245-5123268b458f', '2027-01-04 10:24:57.406815+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20900bea4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (11, '0006643b-e6bf-62e0-864a-0583268b458f', '2027-01-04 10:24:57.414424+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20a00c6a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (12, '0006643b-e6bf-656c-64a8-84b8268b458f', '2027-01-04 10:24:57.415118+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20b00c7a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (13, '0006643b-e6bf-67a0-18af-8655268b458f', '2027-01-04 10:24:57.415625+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20c00c7a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (14, '0006643b-e6bf-7c2e-c10f-913e268b458f', '2027-01-04 10:24:57.420961+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20d00cca4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (15, '0006643b-e6bf-7ea4-9613-0b8b268b458f', '2027-01-04 10:24:57.421619+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20e00cda4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (16, '0006643b-e6bf-81c3-9f08-1d61268b458f', '2027-01-04 10:24:57.422334+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f20f00cea4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (17, '0006643b-e6bf-844d-d7f0-ab01268b458f', '2027-01-04 10:24:57.422974+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21000cea4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (18, '0006643b-e6bf-8b1c-5587-4020268b458f', '2027-01-04 10:24:57.424734+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21100d0a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (19, '0006643b-e6bf-8e3f-d9e7-3555268b458f', '2027-01-04 10:24:57.425532+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21200d1a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (20, '0006643b-e6bf-c8ca-d7a7-ec86268b458f', '2027-01-04 10:24:57.440573+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21300e0a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (21, '0006643b-e6c0-08c7-3128-f048268b458f', '2027-01-04 10:24:57.45702+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21400f0a4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (22, '0006643b-e6c0-484d-ac10-1956268b458f', '2027-01-04 10:24:57.473261+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2150081a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (23, '0006643b-e6c0-4d1c-ce30-f799268b458f', '2027-01-04 10:24:57.47441+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2160082a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (24, '0006643b-e6c0-4ff2-49dc-0a99268b458f', '2027-01-04 10:24:57.47516+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2170083a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (25, '0006643b-e6c0-529b-f519-8ca0268b458f', '2027-01-04 10:24:57.475779+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2180083a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (26, '0006643b-e6c0-5896-a2f6-2fdf268b458f', '2027-01-04 10:24:57.477312+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2190085a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (27, '0006643b-e6c0-5b68-158f-38b8268b458f', '2027-01-04 10:24:57.478114+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21a0085a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (28, '0006643b-e6c0-5e8b-fb4a-b325268b458f', '2027-01-04 10:24:57.478846+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21b0086a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (29, '0006643b-e6c0-671a-ffca-5e10268b458f', '2027-01-04 10:24:57.481054+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21c0088a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (30, '0006643b-e6c0-69fa-55c4-01d0268b458f', '2027-01-04 10:24:57.481787+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21d0089a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (31, '0006643b-e6c0-6caa-c961-cf06268b458f', '2027-01-04 10:24:57.482474+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21e008aa5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (32, '0006643b-e6c0-6f2d-b04f-76dc268b458f', '2027-01-04 10:24:57.483118+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f21f008ba5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (33, '0006643b-e6c0-71c4-2473-9cb2268b458f', '2027-01-04 10:24:57.483768+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f220008ba5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (34, '0006643b-e6c0-76eb-fa8d-1064268b458f', '2027-01-04 10:24:57.485095+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f221008da5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (35, '0006643b-e6c0-79cf-87bd-076e268b458f', '2027-01-04 10:24:57.485818+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f222008da5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (36, '0006643b-e6c0-7e9d-cf16-762d268b458f', '2027-01-04 10:24:57.487067+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f223008ea5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (37, '0006643b-e6c0-81c0-c863-00f2268b458f', '2027-01-04 10:24:57.487895+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f224008fa5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (38, '0006643b-e6c0-85ea-0cba-24c0268b458f', '2027-01-04 10:24:57.489073+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2250090a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (39, '0006643b-e6c0-89b5-7060-4100268b458f', '2027-01-04 10:24:57.489944+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2260091a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (40, '0006643b-e6c0-8cb5-6158-1d08268b458f', '2027-01-04 10:24:57.490781+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2270092a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (41, '0006643b-e6c0-8f8e-502e-801a268b458f', '2027-01-04 10:24:57.491388+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2280093a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (42, '0006643b-e6c0-9872-d950-cf92268b458f', '2027-01-04 10:24:57.493697+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2290095a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (43, '0006643b-e6c0-9b6a-5cfe-cbee268b458f', '2027-01-04 10:24:57.496967+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f22a0096a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (44, '0006643b-e6c0-a7c9-7923-6610268b458f', '2027-01-04 10:24:57.497603+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f22b0099a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (45, '0006643b-e6c0-aaa8-30b2-cd3f268b458f', '2027-01-04 10:24:57.498367+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f22c009aa5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (46, '0006643b-e6c0-ada6-56ba-faf2268b458f', '2027-01-04 10:24:57.499106+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f22d009ba5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (47, '0006643b-e6c0-b061-9b0c-0211268b458f', '2027-01-04 10:24:57.499832+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f22e009ba5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (48, '0006643b-e6c0-b38e-8515-0068268b458f', '2027-01-04 10:24:57.500612+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f22f009ca5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (49, '0006643b-e6c0-b6ab-b156-7c8d268b458f', '2027-01-04 10:24:57.501438+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f230009da5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (50, '0006643b-e6c0-b98b-f84d-f506268b458f', '2027-01-04 10:24:57.50216+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f231009ea5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (51, '0006643b-e6c0-bc1e-e49f-f5dd268b458f', '2027-01-04 10:24:57.502825+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f232009ea5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (52, '0006643b-e6c0-be7d-21bd-f963268b458f', '2027-01-04 10:24:57.503419+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f233009fa5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (53, '0006643b-e6c0-c0e1-6ae0-7433268b458f', '2027-01-04 10:24:57.504509+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f234009fa5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (54, '0006643b-e6c0-c537-214e-0348268b458f', '2027-01-04 10:24:57.505164+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23500a1a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (55, '0006643b-e6c0-c7b8-0b7b-623e268b458f', '2027-01-04 10:24:57.505781+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23600a1a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (56, '0006643b-e6c0-ca72-6fa4-93b4268b458f', '2027-01-04 10:24:57.506493+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23700a2a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (57, '0006643b-e6c0-cc9f-0197-9cb9268b458f', '2027-01-04 10:24:57.508986+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23800a2a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (58, '0006643b-e6c0-d9e2-5627-2ee6268b458f', '2027-01-04 10:24:57.510431+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23900a6a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (59, '0006643b-e6c0-dc60-3cd5-a40d268b458f', '2027-01-04 10:24:57.511098+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23a00a6a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (60, '0006643b-e6c0-df17-96ef-7056268b458f', '2027-01-04 10:24:57.511773+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23b00a7a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (61, '0006643b-e6c0-e187-6a16-a06c268b458f', '2027-01-04 10:24:57.512399+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23c00a8a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (62, '0006643b-e6c0-e45b-7458-dc71268b458f', '2027-01-04 10:24:57.513147+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23d00a9a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (63, '0006643b-e6c0-e880-1ba8-b060268b458f', '2027-01-04 10:24:57.514213+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23e00aaa5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (64, '0006643b-e6c0-ec4e-aba6-2e36268b458f', '2027-01-04 10:24:57.51515+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f23f00aba5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (65, '0006643b-e6c0-eef7-4e3e-bf4e268b458f', '2027-01-04 10:24:57.515863+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24000aba5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (66, '0006643b-e6c0-f1a2-1268-a68b268b458f', '2027-01-04 10:24:57.516512+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24100aca5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (67, '0006643b-e6c1-0495-3385-fb26268b458f', '2027-01-04 10:24:57.522812+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24200b1a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (68, '0006643b-e6c1-0d5f-bd4a-c60b268b458f', '2027-01-04 10:24:57.52363+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24300b3a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (69, '0006643b-e6c1-10c7-6ca5-c10b268b458f', '2027-01-04 10:24:57.524487+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24400b4a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (70, '0006643b-e6c1-138b-c5a5-5eee268b458f', '2027-01-04 10:24:57.525216+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24500b5a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (71, '0006643b-e6c1-1632-6ca3-5b3f268b458f', '2027-01-04 10:24:57.525871+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24600b5a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (72, '0006643b-e6c1-18b0-19a1-6ced268b458f', '2027-01-04 10:24:57.526532+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24700b6a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (73, '0006643b-e6c1-1b84-b8e1-d953268b458f', '2027-01-04 10:24:57.527243+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24800b7a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (74, '0006643b-e6c1-1df9-e999-7965268b458f', '2027-01-04 10:24:57.527878+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24900b7a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (75, '0006643b-e6c1-2079-4cda-9bcb268b458f', '2027-01-04 10:24:57.528527+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24a00b8a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (76, '0006643b-e6c1-2374-ee8f-3b77268b458f', '2027-01-04 10:24:57.529255+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24b00b9a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (77, '0006643b-e6c1-2750-cdb8-47c7268b458f', '2027-01-04 10:24:57.530259+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24c00baa5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (78, '0006643b-e6c1-2bd9-4bbc-bbe9268b458f', '2027-01-04 10:24:57.531408+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24d00bba5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (79, '0006643b-e6c1-2f69-1e60-b476268b458f', '2027-01-04 10:24:57.53233+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24e00bca5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (80, '0006643b-e6c1-3e5d-cb74-6da1268b458f', '2027-01-04 10:24:57.536163+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f24f00c0a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (81, '0006643b-e6c1-4114-0975-6b86268b458f', '2027-01-04 10:24:57.536843+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25000c0a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (82, '0006643b-e6c1-43f0-c053-4858268b458f', '2027-01-04 10:24:57.537572+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25100c1a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (83, '0006643b-e6c1-473a-a72b-b5bf268b458f', '2027-01-04 10:24:57.540969+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25200c2a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (84, '0006643b-e6c1-53ae-15f8-0405268b458f', '2027-01-04 10:24:57.541612+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25300c5a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (85, '0006643b-e6c1-560b-d944-7032268b458f', '2027-01-04 10:24:57.542217+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25400c6a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (86, '0006643b-e6c1-58cf-9f5b-46b8268b458f', '2027-01-04 10:24:57.542922+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25500c6a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (87, '0006643b-e6c1-5b6c-e169-2c95268b458f', '2027-01-04 10:24:57.543608+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25600c7a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (88, '0006643b-e6c1-5e92-df28-bf17268b458f', '2027-01-04 10:24:57.544402+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25700c8a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (89, '0006643b-e6c1-6182-be61-9fcd268b458f', '2027-01-04 10:24:57.545182+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25800c9a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (90, '0006643b-e6c1-6471-9bcb-ed41268b458f', '2027-01-04 10:24:57.545899+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25900c9a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (91, '0006643b-e6c1-6792-26fd-a315268b458f', '2027-01-04 10:24:57.546705+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25a00caa5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (92, '0006643b-e6c1-6b03-4f3a-9e49268b458f', '2027-01-04 10:24:57.547603+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25b00cba5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (93, '0006643b-e6c1-6d4f-6c8d-6b44268b458f', '2027-01-04 10:24:57.548186+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25c00cca5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (94, '0006643b-e6c1-6fea-f9fd-d278268b458f', '2027-01-04 10:24:57.548862+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25d00cca5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (95, '0006643b-e6c1-72ac-bd5a-14fc268b458f', '2027-01-04 10:24:57.549545+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25e00cda5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (96, '0006643b-e6c1-7503-2b1a-0c5d268b458f', '2027-01-04 10:24:57.550167+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f25f00cea5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (97, '0006643b-e6c1-777b-993c-043f268b458f', '2027-01-04 10:24:57.550811+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26000cea5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (98, '0006643b-e6c1-80c8-5847-4e61268b458f', '2027-01-04 10:24:57.553201+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26100d1a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (99, '0006643b-e6c1-8616-b295-aacf268b458f', '2027-01-04 10:24:57.554524+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26200d2a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (100, '0006643b-e6c1-88a3-79da-fac2268b458f', '2027-01-04 10:24:57.555178+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26300d3a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (101, '0006643b-e6c1-8b78-b106-39b7268b458f', '2027-01-04 10:24:57.555898+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26400d3a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (102, '0006643b-e6c1-8df3-3f4f-69e8268b458f', '2027-01-04 10:24:57.556524+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26500d4a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (103, '0006643b-e6c1-9057-ef89-76ea268b458f', '2027-01-04 10:24:57.557171+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26600d5a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (104, '0006643b-e6c1-be7e-b9ed-769d268b458f', '2027-01-04 10:24:57.5693+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26700e0a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (105, '0006643b-e6c1-fc1c-7cee-4766268b458f', '2027-01-04 10:24:57.584981+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26800f0a5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (106, '0006643b-e6c2-3bc9-aa73-9c17268b458f', '2027-01-04 10:24:57.601213+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2690080a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (107, '0006643b-e6c2-4056-f315-c74c268b458f', '2027-01-04 10:24:57.602216+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26a0082a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (108, '0006643b-e6c2-4370-246f-c4df268b458f', '2027-01-04 10:24:57.603009+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26b0082a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (109, '0006643b-e6c2-4627-88e9-45f7268b458f', '2027-01-04 10:24:57.603684+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26c0083a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (110, '0006643b-e6c2-48c8-2417-22ea268b458f', '2027-01-04 10:24:57.604349+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26d0084a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (111, '0006643b-e6c2-4b6a-4387-a0fd268b458f', '2027-01-04 10:24:57.605124+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26e0084a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (112, '0006643b-e6c2-4e90-4669-9638268b458f', '2027-01-04 10:24:57.607569+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f26f0085a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (113, '0006643b-e6c2-5858-3f7d-ba1b268b458f', '2027-01-04 10:24:57.608344+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2700088a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (114, '0006643b-e6c2-5b10-00dd-4736268b458f', '2027-01-04 10:24:57.60905+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2710088a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (115, '0006643b-e6c2-698d-f9ab-6abb268b458f', '2027-01-04 10:24:57.612786+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2720089a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (116, '0006643b-e6c2-7057-3322-8be6268b458f', '2027-01-04 10:24:57.614474+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f273008ea6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (117, '0006643b-e6c2-7969-2f4a-1935268b458f', '2027-01-04 10:24:57.616829+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2740090a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (118, '0006643b-e6c2-8110-fda1-53ef268b458f', '2027-01-04 10:24:57.618782+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2750092a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (119, '0006643b-e6c2-8e5f-c74a-22e5268b458f', '2027-01-04 10:24:57.622227+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2760096a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (120, '0006643b-e6c2-ab69-754f-a40f268b458f', '2027-01-04 10:24:57.629634+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f277009da6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (121, '0006643b-e6c2-e15f-2eed-cffb268b458f', '2027-01-04 10:24:57.643465+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f27800aba6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (122, '0006643b-e6c3-4706-64da-ab18268b458f', '2027-01-04 10:24:57.669442+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f27900c5a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (123, '0006643b-e6c3-492f-a897-7508268b458f', '2027-01-04 10:24:57.669986+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f27a00c5a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (124, '0006643b-e6c3-55e6-8bdf-dc3f268b458f', '2027-01-04 10:24:57.673251+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f27b00c9a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (125, '0006643b-e6c3-5861-9c3a-abb4268b458f', '2027-01-04 10:24:57.673877+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f27c00c9a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (126, '0006643b-e6c3-5a3d-c584-f45b268b458f', '2027-01-04 10:24:57.67435+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f27d00caa6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (127, '0006643b-e6c3-5c28-03f3-38f4268b458f', '2027-01-04 10:24:57.675033+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f27e00caa6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (128, '0006643b-e6c3-665c-c494-b722268b458f', '2027-01-04 10:24:57.677457+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f27f00cda6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (129, '0006643b-e6c3-6861-9815-d840268b458f', '2027-01-04 10:24:57.67799+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2800100cea6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (130, '0006643b-e6c3-7673-566c-e6be268b458f', '2027-01-04 10:24:57.68161+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2810100d1a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (131, '0006643b-e6c4-0b3c-b543-4b8c268b458f', '2027-01-04 10:24:57.719681+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2820100f7a6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (132, '0006643b-e6d2-cda6-9ee4-91a4268b458f', '2027-01-04 10:24:58.687001+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2830100beaeec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (133, '0006643b-e6d4-478d-4ce4-3fd5268b458f', '2027-01-04 10:24:58.788988+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f28601009fafec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (134, '0006643b-e6d4-9460-1d6c-4c89268b458f', '2027-01-04 10:24:58.803739+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2870100b3afec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (135, '0006643b-e6d5-d248-ea35-aba5268b458f', '2027-01-04 10:24:58.884782+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f28a010084b0ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (137, '0006643b-e6d7-a2d3-8061-d6ce268b458f', '2027-01-04 10:24:59.006383+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f28e0100fbb0ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (138, '0006643b-e6dd-2f4f-c509-a7e4268b458f', '2027-01-04 10:24:59.367359+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f28f0100e7b3ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (139, '0006643b-e6dd-467b-4304-91d2268b458f', '2027-01-04 10:24:59.373295+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2910100edb3ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (140, '0006643b-e6e1-1b16-ee7e-4e22268b458f', '2027-01-04 10:24:59.624449+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2920100e8b5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (141, '0006643b-e6e1-3482-8a47-bd43268b458f', '2027-01-04 10:24:59.632317+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2940100eeb5ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (142, '0006643b-e6e1-8c6f-9366-2d46268b458f', '2027-01-04 10:24:59.65368+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f295010085b6ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (143, '0006643b-e72e-989b-9a09-f3d4268b458f', '2027-01-04 10:25:04.704867+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2970100beddec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (144, '0006643b-e72e-ceee-eea2-2c67268b458f', '2027-01-04 10:25:04.716646+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2980100ccddec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (145, '0006643b-e72f-b58b-5e25-691a268b458f', '2027-01-04 10:25:04.778884+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f29b010087deec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (146, '0006643b-e72f-d851-18ea-f1a7268b458f', '2027-01-04 10:25:04.784541+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f29c010090deec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (147, '0006643b-e730-b292-39e7-9ccd268b458f', '2027-01-04 10:25:04.840471+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f29f0100c8deec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (148, '0006643b-e730-d0d9-ef6d-f06e268b458f', '2027-01-04 10:25:04.848196+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2a00100d0deec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (149, '0006643b-e731-afb4-2abb-8192268b458f', '2027-01-04 10:25:04.905296+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2a3010089dfec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (150, '0006643b-e731-deb4-05ad-f441268b458f', '2027-01-04 10:25:04.917928+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2a4010095dfec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (151, '0006643b-e732-b9da-8857-ed06268b458f', '2027-01-04 10:25:04.973394+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2a70100cddfec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (152, '0006643b-e732-d3ff-6df6-8791268b458f', '2027-01-04 10:25:04.980062+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2a80100d3dfec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (153, '0006643b-e733-b9b1-3559-662b268b458f', '2027-01-04 10:25:05.038891+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2ab01008ee0ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (154, '0006643b-e733-e6d7-c350-0875268b458f', '2027-01-04 10:25:05.05124+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2ac01009ae0ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (155, '0006643b-e734-c906-a6f8-e203268b458f', '2027-01-04 10:25:05.108964+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2af0100d4e0ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (156, '0006643b-e735-0b0c-22e2-2df3268b458f', '2027-01-04 10:25:05.125243+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2b00100e5e0ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (157, '0006643b-e735-e65f-c5c9-b243268b458f', '2027-01-04 10:25:05.181415+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2b301009de1ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (158, '0006643b-e736-38f9-b0dc-3cf4268b458f', '2027-01-04 10:25:05.203092+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2b40100b2e1ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (159, '0006643b-e737-0e20-06b6-54a8268b458f', '2027-01-04 10:25:05.258496+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2b70100e8e1ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (160, '0006643b-e737-5cc5-2d16-d131268b458f', '2027-01-04 10:25:05.277225+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2b80100fde1ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (161, '0006643b-e738-3286-dcf1-a928268b458f', '2027-01-04 10:25:05.337068+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2bb0100b3e2ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (162, '0006643b-e738-59b1-8ee0-8d9a268b458f', '2027-01-04 10:25:05.341979+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2bc0100bde2ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (163, '0006643b-e739-3cc4-a2aa-5bd7268b458f', '2027-01-04 10:25:05.400254+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2bf0100f7e2ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (136, '0006643b-e6d6-73d9-150a-9028268b458f', '2027-01-04 10:24:58.926118+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f28b0100aeb0ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (164, '0006643b-e739-8b6e-04c8-2865268b458f', '2027-01-04 10:25:05.421207+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2c001008ce3ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (165, '0006643b-e73a-70b9-ddc6-919d268b458f', '2027-01-04 10:25:05.47919+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2c30100c6e3ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (166, '0006643b-e73a-a532-60f9-f695268b458f', '2027-01-04 10:25:05.492857+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2c40100d4e3ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (180, '0006643b-e7a0-fa5d-77b2-2db5268b458f', '2027-01-04 10:25:12.198826+00', true, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2d301008698ed81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (167, '0006643b-e73b-8de4-4972-cb85268b458f', '2027-01-04 10:25:05.551971+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2c701008fe4ec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (168, '0006643b-e74b-e758-9f5b-2b1c268b458f', '2027-01-04 10:25:06.623387+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2c80100bfecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (169, '0006643b-e74c-0024-6cfe-d240268b458f', '2027-01-04 10:25:06.630036+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2c90100c5ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (170, '0006643b-e74c-04e5-2f22-937e268b458f', '2027-01-04 10:25:06.630964+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2ca0100c6ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (171, '0006643b-e74c-076d-24f9-0caf268b458f', '2027-01-04 10:25:06.631666+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2cb0100c7ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (172, '0006643b-e74c-0abb-d178-d6dc268b458f', '2027-01-04 10:25:06.632482+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2cc0100c8ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (173, '0006643b-e74c-38b9-3eb4-d361268b458f', '2027-01-04 10:25:06.644306+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2cd0100d4ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (174, '0006643b-e74c-77da-f73b-aaf7268b458f', '2027-01-04 10:25:06.660498+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2ce0100e4ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (175, '0006643b-e74c-7bff-ffdb-9953268b458f', '2027-01-04 10:25:06.661476+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2cf0100e5ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (176, '0006643b-e74c-7f52-0967-3d80268b458f', '2027-01-04 10:25:06.663686+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2d00100e6ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (177, '0006643b-e74c-8724-ea9f-cd2b268b458f', '2027-01-04 10:25:06.664302+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2d10100e8ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (178, '0006643b-e74c-8a21-9f4d-63e3268b458f', '2027-01-04 10:25:06.665157+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2d20100e8ecec81ae34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (179, '0006643b-e74c-9fb1-9a78-f409268b458f', '2027-01-04 10:25:06.67062+00', false, '\x01af3829797e52fa86011766e5372329760d01e8991ac8dcd689f2d30100eeecec81ae34');
INSERT INTO starling.reads VALUES ('bob', 'kept:short', '3jc664mkjy9yq-6', '2027-01-04 10:24:57.382+00', 7537084901382064626, 3);
INSERT INTO starling.reads VALUES ('bob', 'kept:long', '3jc664mkjy9yq-f', '2027-01-04 10:24:57.415+00', 7537084901382064626, 12);
INSERT INTO starling.reads VALUES ('bob', 'kept:thread', '3jc664mkjy9yq-3d', '2027-01-04 10:24:57.669+00', 7537084901382064626, 121);
INSERT INTO starling.retention VALUES ('2027-01-05 10:24:57.38+00', '[{"hash": "c0bd4c893b9ee990d76808924a47f163", "rules": [{"keep": 3153600000000000000, "channels": ["room:*"]}, {"keep": 3153600000000000000, "channels": ["kept:*"]}]}]', 'c0bd4c893b9ee990d76808924a47f163', 0, false, true);
INSERT INTO starling.room_data VALUES ('room:1', '{"title":"Launch 🐦"}');
INSERT INTO starling.search_blocks VALUES ('room:1', '2027-01-04 10:25:06.623+00', 7537084901382064626, 200, '\x02021000802c88000e801019805ea021d10c0834468802949024000138271866c5a144613ce10c074180115256', '\x0000c801211bd5dc4a4dc27f333e7f805296a5f4a78236aecf47c2f907c73a5dc87898d2f3930600c9010c50b9df7c8aa18c6e5bc95dae0100ca0130040742085f3441e86d46ad0f4a4dc25bf1fe887d38ac7beeaecf47be3231c73a5dd39327e7886ee88a72f01085f071a61e00ce011e1bd5dc63a0596ed88e7f333e7f805296a5f4a78236c2f907c87898d2f3930100cf010c50b9df7c8aa18c6e5bc95dae0100d0012d040742085f3441e86d46ad0f5bf1fe63a0596ed88e887d38ac7beebe3231d39327e7886ee88a72f01085f071a6');
INSERT INTO starling.search_state VALUES ('version 1, ["room:*"] true', '2027-01-04 10:25:08.505+00', NULL, '8307-10-01 19:33:20+00', -9223372036854775808, 9223372036854775807, true);
INSERT INTO starling.thread_reads VALUES ('ida@room:1', 'room:1', '3jc664mkjy9yq-4l', '3jc664mkjy9yq-4m', '2027-01-04 10:25:06.629+00', 7537084901382064626, 201);
SELECT pg_catalog.setval('starling.membership_counts_id_seq', 1, false);
SELECT pg_catalog.setval('starling.outbox_id_seq', 3, true);
SELECT pg_catalog.setval('starling.progress_n_seq', 180, true);
ALTER TABLE ONLY starling.changes
    ADD CONSTRAINT changes_pkey PRIMARY KEY (mid);
ALTER TABLE ONLY starling.copies
    ADD CONSTRAINT copies_pkey PRIMARY KEY (mid);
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
ALTER TABLE ONLY starling.mentions
    ADD CONSTRAINT mentions_pkey PRIMARY KEY (mid, member);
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
CREATE INDEX changes_at ON starling.changes USING btree (at);
CREATE INDEX changes_member ON starling.changes USING btree (member) WHERE (member IS NOT NULL);
CREATE INDEX copies_original ON starling.copies USING btree (original);
CREATE INDEX file_uses_dropped ON starling.file_uses USING btree (dropped) WHERE (dropped IS NOT NULL);
CREATE INDEX file_uses_id ON starling.file_uses USING btree (id);
CREATE INDEX files_due ON starling.files USING btree (due) WHERE (due IS NOT NULL);
CREATE INDEX files_uploader ON starling.files USING btree (uploader, created) WHERE (uploader IS NOT NULL);
CREATE INDEX keys_at ON starling.keys USING btree (at);
CREATE INDEX memberships_member ON starling.memberships USING btree (member, channel);
CREATE INDEX mentions_member ON starling.mentions USING btree (member, at, boot, number);
CREATE INDEX mentions_unread ON starling.mentions USING btree (member, channel, since, is_direct, about, at) WHERE (NOT is_read);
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
REVOKE ALL ON FUNCTION starling.set_room(channel text, data anycompatible) FROM PUBLIC;
REVOKE ALL ON FUNCTION starling.update_member(channel text, member text, role text, data anycompatible, muted boolean, if_role text) FROM PUBLIC;
