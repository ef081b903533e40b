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
CREATE FUNCTION starling.gateway_add_mentions_69ac51f31a43(text[], text[], integer[], boolean[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH given AS MATERIALIZED (
		SELECT m.*, n.member, n.i <= g.direct AS is_direct,
			g.blocking AND ((SELECT true FROM starling.blocks block
		WHERE block.member = n.member AND block.other = m.sender LIMIT 1) IS true) AS is_blocked
		FROM unnest($1::text[], $2::text[], $3::int[], $4::boolean[])
			g (mid, members, direct, blocking), LATERAL (
			SELECT mid, channel, sender, coalesce(about, '') AS about, at, boot, number FROM starling.messages m
			WHERE m.mid = g.mid AND (payload IS NOT NULL AND xmin = pg_current_xact_id()::xid AND xmax = 0) IS true LIMIT 1
		) m, unnest(string_to_array(g.members, chr(10))) WITH ORDINALITY n (member, i)
	), added AS (
		INSERT INTO starling.mentions (mid, member, channel, since, about, at, boot, number, is_direct, is_read)
		SELECT x.mid, x.member, x.channel, s.since, x.about, x.at, x.boot, x.number, x.is_direct,
			x.about <> '' AND (SELECT (t.at, t.boot, t.number) >= (x.at, x.boot, x.number) FROM starling.thread_reads t
		WHERE t.member = x.member AND t.channel = x.channel AND t.about = x.about) IS true
		FROM given x, LATERAL (
			SELECT since, caught_up FROM starling.memberships s WHERE s.channel = x.channel AND s.member = x.member LIMIT 1
		) s WHERE (x.at > s.caught_up) IS NOT false AND NOT (SELECT e.at >= x.at FROM starling.erasures e
		WHERE e.hash = sha256(convert_to(x.member, 'UTF8'))) IS true
			AND NOT x.is_blocked
		ON CONFLICT DO NOTHING RETURNING channel, member, about
	), woken AS (
		SELECT channel, member FROM added WHERE about <> ''
		UNION ALL SELECT channel, member FROM given x WHERE is_blocked AND about = '' AND (
			SELECT true FROM starling.memberships s WHERE s.channel = x.channel AND s.member = x.member LIMIT 1)
	) INSERT INTO starling.membership_changes (added, private, id, channel, member)
	SELECT true AS added, true AS private, starling.next_change(), channel, member FROM woken GROUP BY channel, member RETURNING true; END $_$;
COMMENT ON FUNCTION starling.gateway_add_mentions_69ac51f31a43(text[], text[], integer[], boolean[]) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_blocks_16bed8cba266(text, text, bigint, OUT text, OUT timestamp with time zone, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT other, since, name FROM starling.blocks b
	WHERE b.member = ANY (ARRAY[$1::text]) AND b.other > $2 ORDER BY b.member, b.other LIMIT $3; END $_$;
COMMENT ON FUNCTION starling.gateway_blocks_16bed8cba266(text, text, bigint, OUT text, OUT timestamp with time zone, OUT text) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_count_mentions_3ce1cf7d690b(text[], integer[], integer[], integer[], text[], timestamp with time zone[], bigint[], bigint[], bigint, OUT bigint[], OUT text[]) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT coalesce(channels, '{}'), coalesce(threads, '{}')
	FROM unnest($1::text[], $2::int[], $3::int[], $4::int[]) q (member, first, last, most), LATERAL (
		SELECT array_agg(n - 1) AS channels, array_agg(about) AS threads FROM (
			SELECT c.n, unread.about FROM unnest(($5::text[])[q.first:q.last], ($6::timestamptz[])[q.first:q.last],
		($7::bigint[])[q.first:q.last], ($8::bigint[])[q.first:q.last])
		WITH ORDINALITY c (channel, at, boot, number, n), LATERAL (
				SELECT member, channel FROM starling.mentions x
				WHERE x.member = q.member AND x.channel = c.channel AND NOT x.is_read ORDER BY x.since LIMIT 1
			) x, LATERAL (
				SELECT member, channel, since, muted FROM starling.memberships s
				WHERE s.member = x.member AND s.channel = x.channel AND NOT (s.hidden IS NOT NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NULL
		ORDER BY m.channel, m.at, m.boot, m.number - 0 LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.mentions named
		WHERE named.channel = ANY (ARRAY[s.channel]) AND named.member = s.member AND named.at > s.hidden
			AND named.is_direct AND named.about <> ''
		ORDER BY named.channel, named.member, named.at LIMIT 1
	) IS NULL) LIMIT 1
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
COMMENT ON FUNCTION starling.gateway_count_mentions_3ce1cf7d690b(text[], integer[], integer[], integer[], text[], timestamp with time zone[], bigint[], bigint[], bigint, OUT bigint[], OUT text[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_count_related_2f0ec136bc0e(text, text[], text[], bigint[], bigint[], bytea[], timestamp with time zone[], interval, OUT integer, OUT json, OUT text[], OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE omitted AS MATERIALIZED (
		SELECT $2::text[] || ARRAY(
			SELECT coalesce((SELECT k.mid FROM starling.keys k WHERE k.hash = t.hash
				AND least(k.at, (SELECT at FROM starling.messages WHERE mid = k.mid)) > t.at - $8::interval AND k.at < t.at + $8), '')
			FROM unnest($6::bytea[], $7::timestamptz[]) t (hash, at)) AS ids
	), page (n, counts, mids, used) AS (
		SELECT 0, NULL::json, NULL::text[] COLLATE "C", 0::bigint
		UNION ALL
		SELECT p.n + 1, c.counts, c.mids, p.used + coalesce(c.cost, 0)
		FROM page p CROSS JOIN LATERAL (
			SELECT ($3::text[])[p.n + 1] AS mid, ($4::bigint[])[p.n + 1] AS most, ($5::bigint[])[p.n + 1] AS wanted OFFSET 0
		) r LEFT JOIN LATERAL (
			WITH RECURSIVE latest AS MATERIALIZED (
				SELECT m.mid, type FROM starling.messages m WHERE about = ANY (ARRAY[r.mid]) AND channel = $1 AND payload IS NOT NULL
		AND m.mid <> ALL ((TABLE omitted)::text[])
				ORDER BY about DESC, at DESC, boot DESC, number + 0 DESC LIMIT r.most),
			types (name, n, nth, used) AS (
				SELECT '' COLLATE "C", 0::bigint, 0, 0::bigint WHERE (SELECT count(*) FROM latest) >= r.most
				UNION ALL
				SELECT following.name, many.n, nth + 1, t.used + many.n FROM types t, LATERAL (
					SELECT type COLLATE "C" AS name FROM starling.messages m WHERE about = ANY (ARRAY[r.mid]) AND channel = $1 AND payload IS NOT NULL
		AND m.mid <> ALL ((TABLE omitted)::text[]) AND type <> '' AND type COLLATE "C" > t.name
					ORDER BY about, type COLLATE "C" LIMIT 1
				) following, LATERAL (SELECT count(*) AS n FROM (
					SELECT FROM starling.messages m WHERE about = ANY (ARRAY[r.mid]) AND channel = $1 AND payload IS NOT NULL
		AND m.mid <> ALL ((TABLE omitted)::text[]) AND type <> '' AND type COLLATE "C" BETWEEN following.name AND following.name
					ORDER BY about, type COLLATE "C" LIMIT CASE WHEN t.used < 20000 THEN r.most ELSE 10 END
				) m) many WHERE nth < r.most)
			SELECT json_object_agg(name, n) AS counts, ARRAY(SELECT mid FROM latest LIMIT r.wanted) AS mids,
				sum(cost)::bigint AS cost
			FROM (
				SELECT type COLLATE "C", count(*), count(*) FROM latest WHERE NOT EXISTS (TABLE types) GROUP BY type
				UNION ALL SELECT name, n, n + 10 FROM types WHERE nth > 0
			) counted (name, n, cost)
			HAVING (SELECT true FROM starling.messages m WHERE about = ANY (ARRAY[r.mid]) AND channel = $1 AND payload IS NOT NULL
		AND m.mid <> ALL ((TABLE omitted)::text[])
				ORDER BY about DESC, at DESC, boot DESC, number + 0 DESC LIMIT 1)
		) c ON true
		WHERE p.n < cardinality($3) AND p.used < 20000
	) SELECT n, counts, mids, used >= 20000 FROM page WHERE counts IS NOT NULL; END $_$;
COMMENT ON FUNCTION starling.gateway_count_related_2f0ec136bc0e(text, text[], text[], bigint[], bigint[], bytea[], timestamp with time zone[], interval, OUT integer, OUT json, OUT text[], OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_count_unread_8d888b16ad27(text[], text[], timestamp with time zone[], bigint[], bigint[], timestamp with time zone[], bigint[], bigint[], bigint[], bigint[], OUT bigint, OUT bigint, OUT bigint, OUT bigint) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT counted, scanned, coalesce(newest_boot, 0), coalesce(newest_number, 0)
	FROM unnest($2::text[], $3::timestamptz[], $4::bigint[], $5::bigint[], $6::timestamptz[], $7::bigint[], $8::bigint[],
		$9::bigint[], $1::text[], $10::bigint[])
		r(channel, at, boot, number, until, until_boot, until_number, most, member, lowest_boot),
	LATERAL (WITH latest AS MATERIALIZED (
		SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (
			SELECT sender, m.boot, m.number FROM starling.messages m
			WHERE m.channel = ANY (ARRAY[r.channel]) AND m.at BETWEEN r.at AND r.until AND m.boot >= r.lowest_boot
				AND ((m.at, m.boot, m.number) > (r.at, r.boot, r.number)
					AND (m.at, m.boot, m.number) < (r.until, r.until_boot, r.until_number)) IS true
				AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1000
		) m)
	SELECT count(*) counted,
		CASE WHEN count(*) < r.most THEN (SELECT count(*) FROM latest) ELSE coalesce(max(n), 0) END scanned,
		(SELECT boot FROM latest LIMIT 1) newest_boot, (SELECT number FROM latest LIMIT 1) newest_number
	FROM (SELECT n FROM latest WHERE sender IS DISTINCT FROM r.member LIMIT r.most) found) c; END $_$;
COMMENT ON FUNCTION starling.gateway_count_unread_8d888b16ad27(text[], text[], timestamp with time zone[], bigint[], bigint[], timestamp with time zone[], bigint[], bigint[], bigint[], bigint[], OUT bigint, OUT bigint, OUT bigint, OUT bigint) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_find_file_63e0a73644a1(text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT text, OUT timestamp with time zone, OUT boolean, OUT integer, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT coalesce(f.id, ''), coalesce(f.channel, ''), coalesce(f.uploader, ''), coalesce(f.name, ''),
	coalesce(f.size, 0), coalesce(f.type, ''), coalesce(f.created, 'epoch'), f.in_bucket IS true, coalesce(f.attempt, 0),
		(SELECT bool_and(dropped IS NOT NULL) FROM (
			SELECT dropped FROM starling.file_uses u WHERE u.id = ANY (ARRAY[f.id]) ORDER BY u.id LIMIT 1000) u) IS true
	FROM starling.files f WHERE id = $1 AND NOT is_gone; END $_$;
COMMENT ON FUNCTION starling.gateway_find_file_63e0a73644a1(text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT text, OUT timestamp with time zone, OUT boolean, OUT integer, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_find_reads_09696265b5bd(text[], text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT timestamp with time zone, OUT boolean, OUT boolean, OUT bigint) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), s.member, s.channel, greatest(s.caught_up, CASE WHEN s.counts_imports IS NOT true
		THEN (SELECT until FROM starling.imports i WHERE i.channel = s.channel) END),
		s.counts_imports IS true, s.marked_unread_at IS NOT NULL, n
	FROM (
		SELECT * FROM unnest($1::text[], $2::text[]) WITH ORDINALITY q (member, channel, n) LEFT JOIN LATERAL (
			SELECT caught_up, counts_imports, marked_unread_at FROM starling.memberships m
			WHERE m.member = q.member AND m.channel = q.channel LIMIT 1
		) m ON true
	) s LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true; END $_$;
COMMENT ON FUNCTION starling.gateway_find_reads_09696265b5bd(text[], text[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT timestamp with time zone, OUT boolean, OUT boolean, OUT bigint) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_has_batch_258da360eafd(uuid) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT ($1::uuid IS NULL OR coalesce(
		(SELECT token = $1 FROM starling.progress WHERE token <= $1 ORDER BY token DESC LIMIT 1),
		EXISTS (SELECT FROM starling.progress ORDER BY n OFFSET 512))); END $_$;
COMMENT ON FUNCTION starling.gateway_has_batch_258da360eafd(uuid) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_inboxes_2268e25aaa1a(text[], integer[], integer[], timestamp with time zone[], text[], integer[], text[], bigint, bigint, boolean[], OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT boolean, OUT boolean, OUT timestamp with time zone, OUT boolean, OUT text, OUT timestamp with time zone, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT json, OUT bigint, OUT bigint, OUT boolean, OUT json) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT q.n, r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), m.role, m.data, muted, is_hidden, is_marked, m.caught_up,
		m.counts_imports, m.channel, m.ts, m.at, m.boot, coalesce(m.number, 0), coalesce(m.mid, ''), coalesce(m.type, ''),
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
			SELECT s.*, ts, m.*
			FROM unnest(($7::text[])[q.first:q.last]) c (channel), LATERAL (
				SELECT channel, since, role, data, greatest(s.caught_up, CASE WHEN s.counts_imports IS NOT true
		THEN (SELECT until FROM starling.imports i WHERE i.channel = s.channel) END) AS caught_up, hidden_until, s.muted, (s.hidden IS NOT NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NULL
		ORDER BY m.channel, m.at, m.boot, m.number - 0 LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.mentions named
		WHERE named.channel = ANY (ARRAY[s.channel]) AND named.member = s.member AND named.at > s.hidden
			AND named.is_direct AND named.about <> ''
		ORDER BY named.channel, named.member, named.at LIMIT 1
	) IS NULL) AS is_hidden, (s.marked_unread_at IS NOT NULL AND s.marked_unread_at = coalesce((SELECT r.mid FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel), '')) AS is_marked,
					counts_imports, imported_since, ('-9223372036854775808'::bigint + (s.counts_imports IS NOT true)::int) AS lowest_boot
				FROM starling.memberships s WHERE s.member = q.member AND s.channel = c.channel LIMIT 1
			) s LEFT JOIN LATERAL (
				SELECT at, boot, number, mid, type, sender, info, rev, extra, payload FROM starling.messages m
				WHERE m.channel = ANY (ARRAY[s.channel]) AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
			) m ON (m.at > s.hidden_until) IS NOT false, LATERAL (SELECT CASE WHEN m.at >= s.since OR m.at IS NOT NULL AND (NOT s.imported_since AND s.hidden_until IS NULL
		AND (SELECT s.since < i.at + interval '1 day' FROM starling.imports i WHERE i.channel = s.channel)) THEN m.at ELSE s.since END AS ts OFFSET 0) ranked
			WHERE (ts, q.channel) < (q.at, s.channel) AND (q.with_hidden OR NOT is_hidden)
			ORDER BY ts DESC, s.channel LIMIT q.most
		) m
	) m LEFT JOIN LATERAL (
		SELECT * FROM starling.reads r WHERE r.member = q.member AND r.channel = m.channel LIMIT 1
	) r ON true, LATERAL (
		SELECT c.counted, c.scanned FROM (VALUES (
			m.channel, greatest(r.at, m.caught_up, '-infinity'),
			CASE WHEN m.caught_up >= r.at THEN NULL ELSE r.boot END, r.number, -- NULL excludes the whole millisecond
			CASE WHEN r.mid IS DISTINCT FROM m.mid THEN m.at END, m.boot, m.number + 1, $9::bigint, q.member,
			m.lowest_boot
		)) r (channel, at, boot, number, until, until_boot, until_number, most, member, lowest_boot),
		LATERAL (WITH latest AS MATERIALIZED (
		SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (
			SELECT sender, m.boot, m.number FROM starling.messages m
			WHERE m.channel = ANY (ARRAY[r.channel]) AND m.at BETWEEN r.at AND r.until AND m.boot >= r.lowest_boot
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
COMMENT ON FUNCTION starling.gateway_inboxes_2268e25aaa1a(text[], integer[], integer[], timestamp with time zone[], text[], integer[], text[], bigint, bigint, boolean[], OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT boolean, OUT boolean, OUT timestamp with time zone, OUT boolean, OUT text, OUT timestamp with time zone, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT json, OUT bigint, OUT bigint, OUT boolean, OUT json) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_list_mentions_62502ee9e597(text, timestamp with time zone, bigint, bigint, bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH page AS (
		SELECT x AS mention, channel, member, since FROM starling.mentions x
		WHERE (x.member, x.at, x.boot, x.number) < ($1::text, $2::timestamptz, $3::bigint, $4::bigint)
			AND x.member >= $1
		ORDER BY x.member DESC, x.at DESC, x.boot DESC, x.number DESC LIMIT $5
	), rooms AS (
		SELECT channel, member, since, array_agg(mention) AS mentions FROM page GROUP BY channel, member, since
	) SELECT x.at, x.boot, x.number, x.channel, x.mid, x.about, coalesce(counted.role, ''), counted.is_unread IS true
	FROM rooms room
	LEFT JOIN LATERAL (SELECT *, (s.hidden IS NOT NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NULL
		ORDER BY m.channel, m.at, m.boot, m.number - 0 LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.mentions named
		WHERE named.channel = ANY (ARRAY[s.channel]) AND named.member = s.member AND named.at > s.hidden
			AND named.is_direct AND named.about <> ''
		ORDER BY named.channel, named.member, named.at LIMIT 1
	) IS NULL) AS is_hidden FROM starling.memberships s
		WHERE s.channel = room.channel AND s.member = room.member AND s.since = room.since LIMIT 1) s ON true
	LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true
	CROSS JOIN unnest(room.mentions) x
	LEFT JOIN LATERAL (
		SELECT s.role, NOT s.is_hidden AND NOT x.is_read AND CASE WHEN x.about = '' THEN ((x.at, x.boot, x.number) > (r.at, r.boot, r.number)) IS NOT false
		ELSE NOT (SELECT (t.at, t.boot, t.number) >= (x.at, x.boot, x.number) FROM starling.thread_reads t
		WHERE t.member = x.member AND t.channel = x.channel AND t.about = x.about) IS true END AS is_unread
		WHERE s.role IS NOT NULL AND (x.is_direct OR NOT (s.muted OR s.is_hidden)) AND (SELECT payload IS NOT NULL FROM starling.messages WHERE mid = x.mid) IS true LIMIT 1
	) counted ON true
	ORDER BY x.at DESC, x.boot DESC, x.number DESC; END $_$;
COMMENT ON FUNCTION starling.gateway_list_mentions_62502ee9e597(text, timestamp with time zone, bigint, bigint, bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_members_48738983ce01(text, text, bigint, boolean, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT text, OUT timestamp with time zone) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT r.at, r.boot, coalesce(r.number, 0), coalesce(r.mid, ''), s.role, CASE WHEN $4::boolean THEN s.data END, s.muted AND $4, s.member,
		CASE WHEN $4 THEN s.hidden_until END
	FROM starling.memberships s LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true
	WHERE s.channel = ANY (ARRAY[$1]) AND s.member > $2 ORDER BY s.channel, s.member LIMIT $3; END $_$;
COMMENT ON FUNCTION starling.gateway_members_48738983ce01(text, text, bigint, boolean, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT json, OUT boolean, OUT text, OUT timestamp with time zone) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_membership_changes_8ee3b161038e(boolean[], uuid[], uuid[], bigint, OUT bigint, OUT bigint[], OUT uuid[], OUT text[], OUT text[], OUT boolean[], OUT text[], OUT bigint[], OUT bigint[]) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT coalesce((SELECT changes FROM starling.membership_progress), 0),
		array_agg(n), array_agg(id), array_agg(channel), array_agg(member), array_agg(private),
		array_agg(coalesce(o.role, '')), array_agg(coalesce(o.at, 0)), array_agg(coalesce(o.added, 0))
	FROM unnest($1::boolean[], $2::uuid[], $3::uuid[]) WITH ORDINALITY s (added, after, last, n), LATERAL (
		SELECT id, channel, member, private FROM starling.membership_changes c
		WHERE c.added = s.added AND c.id > s.after AND c.id <= s.last ORDER BY c.id LIMIT $4
	) c LEFT JOIN LATERAL (SELECT coalesce(m.role, '') AS role,
			(extract(epoch FROM greatest(logged.at, m.since)) * 1000000)::bigint AS at,
			coalesce((extract(epoch FROM greatest(m.since, (SELECT at FROM starling.membership_log l
		WHERE l.channel = ANY (ARRAY[c.channel]) AND l.member = c.member AND l.kind = 'add' ORDER BY l.channel DESC, l.member DESC, l.kind DESC, l.at DESC LIMIT 1))) * 1000000)::bigint, 0) AS added
		FROM (SELECT greatest((SELECT at FROM starling.membership_log l
		WHERE l.channel = ANY (ARRAY[c.channel]) AND l.member = c.member AND l.kind = 'remove' ORDER BY l.channel DESC, l.member DESC, l.kind DESC, l.at DESC LIMIT 1), (SELECT at FROM starling.membership_log l
		WHERE l.channel = ANY (ARRAY[c.channel]) AND l.member = c.member AND l.kind = 'role' ORDER BY l.channel DESC, l.member DESC, l.kind DESC, l.at DESC LIMIT 1)) AS at OFFSET 0) logged LEFT JOIN LATERAL (
			SELECT role, since FROM starling.memberships m WHERE m.channel = c.channel AND m.member = c.member LIMIT 1
		) m ON true WHERE logged.at IS NOT NULL AND NOT c.private OFFSET 0) o ON true; END $_$;
COMMENT ON FUNCTION starling.gateway_membership_changes_8ee3b161038e(boolean[], uuid[], uuid[], bigint, OUT bigint, OUT bigint[], OUT uuid[], OUT text[], OUT text[], OUT boolean[], OUT text[], OUT bigint[], OUT bigint[]) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_messages_at_164443e77d91(bigint, text[], timestamp with time zone[], bigint[], bigint[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, used >= $1 FROM (
		SELECT m.*, size, sum(size) OVER (ROWS UNBOUNDED PRECEDING) used
		FROM unnest($2::text[], $3::timestamptz[], $4::bigint[], $5::bigint[])
	WITH ORDINALITY p (channel, at, boot, number, n), LATERAL (
	SELECT * FROM starling.messages m
	WHERE m.channel = ANY (ARRAY[p.channel]) AND m.at = p.at AND m.boot = p.boot AND m.number >= p.number
		AND m.number <= p.number AND (m.payload IS NOT NULL) IS true
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) m, octet_length(m.payload::text) size
	) m WHERE used - size < $1; END $_$;
COMMENT ON FUNCTION starling.gateway_messages_at_164443e77d91(bigint, text[], timestamp with time zone[], bigint[], bigint[], OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT json, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_new_drafts_33eaff75f36f(bigint, text, OUT xid8, OUT bigint, OUT text, OUT integer, OUT integer) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT xid, id, mid::text, pg_column_size(payload), hashtext(channel) FROM starling.outbox WHERE xid >= pg_snapshot_xmax($2::text::pg_snapshot)
		OR xid = ANY (ARRAY(SELECT pg_snapshot_xip($2::text::pg_snapshot))) ORDER BY id LIMIT $1; END $_$;
COMMENT ON FUNCTION starling.gateway_new_drafts_33eaff75f36f(bigint, text, OUT xid8, OUT bigint, OUT text, OUT integer, OUT integer) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_originals_66b1acb138b6(text[], text, bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT json, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH RECURSIVE walk (n, used, found) AS (
		SELECT 0, 0::bigint, NULL::starling.messages
		UNION ALL
		SELECT p.n + 1, p.used + coalesce(octet_length((x.m).payload::text), 0), x.m FROM walk p LEFT JOIN LATERAL (
			SELECT m FROM starling.messages m
			WHERE m.mid = coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = ($1::text[])[p.n + 1]
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), ($1::text[])[p.n + 1]) AND (m.channel = $2) IS true LIMIT 1
		) x ON true WHERE p.n < cardinality($1) AND p.used < $3::bigint
	) SELECT m.at, m.boot, coalesce(m.number, 0), coalesce(m.mid, ''), coalesce(m.type, ''),
	coalesce(m.sender, ''), coalesce(m.info::text, ''), coalesce(m.rev, 0), m.extra, m.payload, coalesce(m.about, ''), m.payload IS NULL
	FROM walk, LATERAL (SELECT (found).*) m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_originals_66b1acb138b6(text[], text, bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT json, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_page_23ac303720a2(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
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
			AND (at, boot, number) < (p.at, p.boot, p.number) AND true
			ORDER BY about DESC, at DESC, boot DESC, number DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_23ac303720a2(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_page_92e6381a24ac(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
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
			AND (at, boot, number) > (p.at, p.boot, p.number) AND true
			ORDER BY about ASC, at ASC, boot ASC, number ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_92e6381a24ac(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_page_aba90d0f69a6(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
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
			AND (at, boot, number + 0) < (p.at, p.boot, p.number) AND payload IS NOT NULL
			ORDER BY about DESC, at DESC, boot DESC, number + 0 DESC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_aba90d0f69a6(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_page_d1f918f41301(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) RETURNS SETOF record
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
			AND (at, boot, number + 0) > (p.at, p.boot, p.number) AND payload IS NOT NULL
			ORDER BY about ASC, at ASC, boot ASC, number + 0 ASC LIMIT 1) m WHERE p.fits
	) SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL, payload, fits FROM page m WHERE n > 0; END $_$;
COMMENT ON FUNCTION starling.gateway_page_d1f918f41301(timestamp with time zone, bigint, bigint, bigint, bigint, text, text, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT text, OUT text, OUT text, OUT text, OUT text, OUT bigint, OUT bytea, OUT text, OUT boolean, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_pairs_8d4c017f0cb8(text[], integer[], OUT text, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT c.channel, s.member, cardinality(members) <> 2
	FROM unnest($1::text[], $2::int[]) c (channel, most),
	LATERAL (SELECT ARRAY(SELECT member FROM starling.memberships o WHERE o.channel = ANY (ARRAY[c.channel])
		ORDER BY o.channel, o.member LIMIT c.most + 1) AS members OFFSET 0) room,
	unnest(CASE WHEN cardinality(members) <= c.most THEN members END) s (member) WHERE coalesce(
		(SELECT true FROM starling.blocks b WHERE b.member = ANY (ARRAY[s.member]) ORDER BY b.member, b.other LIMIT 1),
		(SELECT true FROM starling.blocks b WHERE b.other = ANY (ARRAY[s.member]) ORDER BY b.other, b.member LIMIT 1),
		false); END $_$;
COMMENT ON FUNCTION starling.gateway_pairs_8d4c017f0cb8(text[], integer[], OUT text, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_ranks_ce404b8ac100(text, bigint, OUT text, OUT timestamp with time zone, OUT text, OUT boolean) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT s.channel, CASE WHEN m.at >= s.since OR m.at IS NOT NULL AND (NOT s.imported_since AND s.hidden_until IS NULL
		AND (SELECT s.since < i.at + interval '1 day' FROM starling.imports i WHERE i.channel = s.channel)) THEN m.at ELSE s.since END, s.role, (s.hidden IS NOT NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NULL
		ORDER BY m.channel, m.at, m.boot, m.number - 0 LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.mentions named
		WHERE named.channel = ANY (ARRAY[s.channel]) AND named.member = s.member AND named.at > s.hidden
			AND named.is_direct AND named.about <> ''
		ORDER BY named.channel, named.member, named.at LIMIT 1
	) IS NULL)
	FROM (SELECT * FROM starling.memberships s WHERE s.member = ANY (ARRAY[$1]) ORDER BY s.member, s.channel LIMIT $2) s
	LEFT JOIN LATERAL (
		SELECT m.at FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
	) m ON true; END $_$;
COMMENT ON FUNCTION starling.gateway_ranks_ce404b8ac100(text, bigint, OUT text, OUT timestamp with time zone, OUT text, OUT boolean) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_revise_mentions_188e75cee435(text[], bigint[], text[], integer[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY WITH found AS MATERIALIZED (
		SELECT x.*, m.is_deleted OR x.member <> ALL (members) AS is_dropped,
			x.is_direct AND x.member <> ALL (members[:g.direct]) AS is_lowered
		FROM unnest($1::text[], $2::bigint[], $3::text[], $4::int[]) g (mid, rev, lines, direct),
		string_to_array(g.lines, chr(10)) members, LATERAL (
			SELECT mid, payload IS NULL AS is_deleted FROM starling.messages m
			WHERE m.mid = coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = g.mid
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), g.mid) AND (payload IS NULL OR m.rev = g.rev) IS true LIMIT 1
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
		UPDATE starling.memberships SET hidden = NULL WHERE ctid = ANY (ARRAY(
			SELECT s.ctid FROM (SELECT channel, member, max(at) AS at FROM found WHERE is_lowered GROUP BY 1, 2) x, LATERAL (
				SELECT ctid FROM starling.memberships s WHERE s.channel = x.channel AND s.member = x.member AND s.hidden < x.at
				FOR UPDATE SKIP LOCKED
			) s))
	), woken AS (
		SELECT channel, member FROM found WHERE about <> ''
	) INSERT INTO starling.membership_changes (added, private, id, channel, member)
	SELECT true AS added, true AS private, starling.next_change(), channel, member FROM woken GROUP BY channel, member RETURNING true; END $_$;
COMMENT ON FUNCTION starling.gateway_revise_mentions_188e75cee435(text[], bigint[], text[], integer[]) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_roles_6b4192441c8f(text[], text[], OUT bigint, OUT text, OUT timestamp with time zone, OUT boolean, OUT text) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT n, role, hidden_until, CASE WHEN coalesce(
		(SELECT true FROM starling.blocks b WHERE b.member = ANY (ARRAY[s.member]) ORDER BY b.member, b.other LIMIT 1),
		(SELECT true FROM starling.blocks b WHERE b.other = ANY (ARRAY[s.member]) ORDER BY b.other, b.member LIMIT 1),
		false) THEN (
		SELECT cardinality(pair) = 2
			AND (((SELECT true FROM starling.blocks block
		WHERE block.member = pair[1] AND block.other = pair[2] LIMIT 1) IS true) OR ((SELECT true FROM starling.blocks block
		WHERE block.member = pair[2] AND block.other = pair[1] LIMIT 1) IS true))
		FROM (SELECT ARRAY(SELECT member FROM starling.memberships o WHERE o.channel = ANY (ARRAY[c.channel])
		ORDER BY o.channel, o.member LIMIT 3) AS pair FROM (SELECT s.channel) c OFFSET 0) room
	) ELSE false END, (SELECT to_hex(hashtextextended(concat(pg_postmaster_start_time(), current_database()), 0)))
	FROM unnest($1::text[], $2::text[]) WITH ORDINALITY s (channel, member, n),
	LATERAL (SELECT role, hidden_until FROM starling.memberships m
		WHERE m.channel = s.channel AND m.member = s.member LIMIT 1) m; END $_$;
COMMENT ON FUNCTION starling.gateway_roles_6b4192441c8f(text[], text[], OUT bigint, OUT text, OUT timestamp with time zone, OUT boolean, OUT text) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_scan_blocks_e59959b66c64(bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, text[], timestamp with time zone[], bigint[], bigint[], bigint[], OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT boolean, OUT bytea) RETURNS SETOF record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT p.n - 1, b.at, b.boot, b.number, used >= depth,
		CASE WHEN filter IS NULL OR get_bit(filter, $1::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $2::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $3::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $4::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $5::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $6::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $7::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $8::bigint % (8 * length(filter))) = 1 OR get_bit(filter, $9::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $10::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $11::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $12::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $13::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $14::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $15::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $16::bigint % (8 * length(filter))) = 1 THEN entries END
	FROM unnest($17::text[], $18::timestamptz[], $19::bigint[], $20::bigint[])
	WITH ORDINALITY p (channel, at, boot, number, n), LATERAL (SELECT ($21::bigint[])[p.n] AS depth) d, LATERAL (
		SELECT *, sum(cost) OVER (ROWS UNBOUNDED PRECEDING) AS used FROM (
			SELECT at, boot, number, 1 + length(entries) / 4096 AS cost, CASE WHEN length(entries) >= 4096 THEN filter END AS filter,
				CASE WHEN length(entries) >= 4096 OR get_bit(filter, $1::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $2::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $3::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $4::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $5::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $6::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $7::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $8::bigint % (8 * length(filter))) = 1 OR get_bit(filter, $9::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $10::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $11::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $12::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $13::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $14::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $15::bigint % (8 * length(filter))) = 1 AND get_bit(filter, $16::bigint % (8 * length(filter))) = 1 THEN entries END AS entries
			FROM starling.search_blocks b
			WHERE (b.channel, b.at, b.boot, b.number) < (p.channel, p.at, p.boot, p.number) AND b.channel >= p.channel
			ORDER BY b.channel DESC, b.at DESC, b.boot DESC, b.number DESC LIMIT depth
		) b
	) b
	WHERE used - cost < depth AND (b.entries IS NOT NULL OR used >= depth); END $_$;
COMMENT ON FUNCTION starling.gateway_scan_blocks_e59959b66c64(bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, text[], timestamp with time zone[], bigint[], bigint[], bigint[], OUT bigint, OUT timestamp with time zone, OUT bigint, OUT bigint, OUT boolean, OUT bytea) IS 'Only for gateways, which create it again if it is missing';
CREATE FUNCTION starling.gateway_totals_7f185734506a(text[], timestamp with time zone[], bigint[], bigint[], bigint, text[], integer[], integer[], integer[]) RETURNS SETOF bigint[]
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT ARRAY(
		SELECT c.n - 1 FROM unnest(($1::text[])[q.first:q.last], ($2::timestamptz[])[q.first:q.last],
		($3::bigint[])[q.first:q.last], ($4::bigint[])[q.first:q.last])
		WITH ORDINALITY c (channel, at, boot, number, n), LATERAL (
			SELECT member, channel, greatest(s.caught_up, CASE WHEN s.counts_imports IS NOT true
		THEN (SELECT until FROM starling.imports i WHERE i.channel = s.channel) END) AS caught_up, ('-9223372036854775808'::bigint + (s.counts_imports IS NOT true)::int) AS lowest_boot,
				(s.marked_unread_at IS NOT NULL AND s.marked_unread_at = coalesce((SELECT r.mid FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel), '')) AS is_marked
			FROM starling.memberships s
			WHERE s.member = q.member AND s.channel = c.channel AND NOT muted AND NOT (s.hidden IS NOT NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NULL
		ORDER BY m.channel, m.at, m.boot, m.number - 0 LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.mentions named
		WHERE named.channel = ANY (ARRAY[s.channel]) AND named.member = s.member AND named.at > s.hidden
			AND named.is_direct AND named.about <> ''
		ORDER BY named.channel, named.member, named.at LIMIT 1
	) IS NULL) LIMIT 1
		) s LEFT JOIN LATERAL (SELECT * FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel LIMIT 1) r ON true LEFT JOIN LATERAL (
			SELECT true AS found FROM (
				SELECT sender FROM starling.messages m
				WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at >= greatest(c.at, r.at, s.caught_up + interval '1 ms')
					AND m.boot >= s.lowest_boot
					AND ((m.at, m.boot, m.number) > (r.at, r.boot, r.number)
						AND (m.at, m.boot, m.number) > (c.at, c.boot, c.number)) IS NOT false
					AND m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC LIMIT 1000
			) m WHERE sender IS DISTINCT FROM q.member LIMIT $5
		) unread ON true
		WHERE found OR is_marked AND coalesce((c.at, c.boot, c.number) <= (r.at, r.boot, r.number), c.at = 'epoch')
		LIMIT q.most
	) FROM unnest($6::text[], $7::int[], $8::int[], $9::int[]) q (member, first, last, most); END $_$;
COMMENT ON FUNCTION starling.gateway_totals_7f185734506a(text[], timestamp with time zone[], bigint[], bigint[], bigint, text[], integer[], integer[], integer[]) IS 'Only for gateways, which create it again if it is missing';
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
CREATE FUNCTION starling.gateway_written_dac33c1da3ed(text[], bytea[], timestamp with time zone[], text[], interval) RETURNS SETOF text[]
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $_$ #variable_conflict use_column
			BEGIN RETURN QUERY SELECT ARRAY(
		SELECT mid FROM unnest($1::text[], $2::bytea[], $3::timestamptz[], $4::text[]) t (mid, hash, at, sender)
		WHERE coalesce(
			(SELECT true FROM starling.messages m WHERE m.mid = t.mid),
			(SELECT true FROM starling.copies c WHERE c.mid = t.mid),
			(SELECT least(k.at, (SELECT at FROM starling.messages WHERE mid = k.mid)) > t.at - $5::interval AND k.at < t.at + $5
				FROM starling.keys k WHERE k.hash = t.hash)) OR (SELECT e.at >= t.at FROM starling.erasures e
		WHERE e.hash = sha256(convert_to(sender, 'UTF8'))) IS true); END $_$;
COMMENT ON FUNCTION starling.gateway_written_dac33c1da3ed(text[], bytea[], timestamp with time zone[], text[], interval) IS 'Only for gateways, which create it again if it is missing';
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
INSERT INTO starling.blocks VALUES ('amy@club:chess', 'ben@club:chess', '2027-01-10 10:43:04.213+00', 'Ben');
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4', '2027-01-10 10:42:44.898+00', 5760256239165662011, 8, 'ann');
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-5', '2027-01-10 10:42:44.929+00', 5760256239165662011, 9, 'ann');
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-d', '2027-01-10 10:42:46.669+00', 5760256239165662011, 117, 'ann');
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-e', '2027-01-10 10:42:46.706+00', 5760256239165662011, 118, 'ann');
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-7', '2027-01-10 10:42:46.754+00', 5760256239165662011, 119, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-g', '2027-01-10 10:42:46.819+00', 5760256239165662011, 120, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3e', '2027-01-10 10:42:47.016+00', 5760256239165662011, 126, 'ann');
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3i', '2027-01-10 10:42:47.034+00', 5760256239165662011, 128, 'bob');
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3m', '2027-01-10 10:42:49.796+00', 5760256239165662011, 134, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3o', '2027-01-10 10:42:50.17+00', 5760256239165662011, 138, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3q', '2027-01-10 10:42:50.669+00', 5760256239165662011, 142, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3s', '2027-01-10 10:42:52.006+00', 5760256239165662011, 145, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3u', '2027-01-10 10:42:53.594+00', 5760256239165662011, 148, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3v', '2027-01-10 10:42:58.712+00', 5760256239165662011, 151, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3x', '2027-01-10 10:42:58.94+00', 5760256239165662011, 155, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-3z', '2027-01-10 10:42:59.146+00', 5760256239165662011, 159, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-41', '2027-01-10 10:42:59.348+00', 5760256239165662011, 163, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-43', '2027-01-10 10:42:59.509+00', 5760256239165662011, 167, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-45', '2027-01-10 10:42:59.651+00', 5760256239165662011, 171, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-47', '2027-01-10 10:42:59.785+00', 5760256239165662011, 175, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-49', '2027-01-10 10:42:59.929+00', 5760256239165662011, 179, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4b', '2027-01-10 10:43:00.171+00', 5760256239165662011, 183, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4d', '2027-01-10 10:43:00.353+00', 5760256239165662011, 187, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4f', '2027-01-10 10:43:00.528+00', 5760256239165662011, 191, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4h', '2027-01-10 10:43:00.78+00', 5760256239165662011, 195, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4j', '2027-01-10 10:43:00.988+00', 5760256239165662011, 199, 'ann');
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4n', '2027-01-10 10:43:02.341+00', 5760256239165662011, 204, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4o', '2027-01-10 10:43:02.359+00', 5760256239165662011, 205, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4r', '2027-01-10 10:43:02.403+00', 5760256239165662011, 210, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4s', '2027-01-10 10:43:02.424+00', 5760256239165662011, 211, NULL);
INSERT INTO starling.changes VALUES ('35u6sxnssv48r-4v', '2027-01-10 10:43:04.219+00', 5760256239165662011, 214, NULL);
INSERT INTO starling.devices VALUES ('\xeffa8e8e438aeff05c29241393c6cef709cd946a75d564a551c987bd0f616350', 'GduXt4BzP9x-v8BgKuv6Ib7Gi7LPPSf3', 'pia', '\xcce6630a4894a148982e2822d7b7197d', 'expo', 'ExponentPushToken[pia]', NULL, '2027-01-10 10:43:04+00', '2027-01-10 10:43:04.887+00', '\x7b7d');
INSERT INTO starling.erasures VALUES ('\x85262adf74518bbb70c7cb94cd6159d91669e5a81edf1efebd543eadbda9fa2b', '2027-01-10 10:42:46.749+00');
INSERT INTO starling.expiry VALUES (3153600000000000000, '1798-11-13 02:42:44.689+00', NULL, 'retention', 'c62dbee6-6179-4ef4-a22b-4e573b5a5076');
INSERT INTO starling.expiry VALUES (7200000000000000000, '4369-04-02 04:26:40+00 BC', NULL, 'retention', '9b4f2be9-38ba-4aeb-840f-893cc1c252ed');
INSERT INTO starling.file_parts VALUES ('4gxouwxgtjfzpiomjncqtsanea', 0, '\x89504e470d0a1a0a0020697427732022c3bc2220f09f90a6');
INSERT INTO starling.file_parts VALUES ('za27tlrywneyiufrwhhyifchxj', 0, '\x89504e470d0a1a0a0020697427732022c3bc2220f09f90a6');
INSERT INTO starling.file_parts VALUES ('mhnnnyspjo3xjietncf6ns53zr', 0, '\x89504e470d0a1a0a0020697427732022c3bc2220f09f90a6');
INSERT INTO starling.file_state VALUES ('\x7f132e418f1ece42ecfea1f4015d550383d314dc34c3671f8c2e6a7a9c3d306a', 30000, true);
INSERT INTO starling.file_uses VALUES ('35u6sxnssv48r-4l', '4gxouwxgtjfzpiomjncqtsanea', NULL);
INSERT INTO starling.file_uses VALUES ('35u6sxnssv48r-4p', 'za27tlrywneyiufrwhhyifchxj', NULL);
INSERT INTO starling.file_uses VALUES ('report-jp7vyrikjix6o2oz745akk4aub', 'mhnnnyspjo3xjietncf6ns53zr', '2027-04-10 10:43:04.19+00');
INSERT INTO starling.file_uses VALUES ('35u6sxnssv48r-4v', 'mhnnnyspjo3xjietncf6ns53zr', '2027-01-10 10:43:04.22+00');
INSERT INTO starling.files VALUES ('4gxouwxgtjfzpiomjncqtsanea', 'room:1', 'tom', 'early.png', 24, 'image/png', '2027-01-10 10:43:02.279+00', false, 1, false, '2027-01-11 10:43:02.315+00');
INSERT INTO starling.files VALUES ('za27tlrywneyiufrwhhyifchxj', 'room:1', 'tom', 'late.png', 24, 'image/png', '2027-01-10 10:43:02.377+00', false, 1, false, '2027-01-11 10:43:02.382+00');
INSERT INTO starling.files VALUES ('mhnnnyspjo3xjietncf6ns53zr', 'club:chess', 'tom', 'spam.png', 24, 'image/png', '2027-01-10 10:43:04.16+00', false, 1, false, '2027-01-11 10:43:04.172+00');
INSERT INTO starling.format VALUES (24, 1, 'chat', true, 65536);
INSERT INTO starling.imports VALUES ('club:chess', '2024-03-04 09:34:00+00', '2027-01-10 10:43:04.120929+00');
INSERT INTO starling.keys VALUES ('\x2fa7403b922d095da724dbbc2802b9bb', '35u6sxnssv48r-h', '2027-01-10 10:42:45.006+00');
INSERT INTO starling.keys VALUES ('\x00d358249f51cdb7554ff8aa8a1b576b', '35u6sxnssv48r-3m', '2027-01-10 10:42:49.503+00');
INSERT INTO starling.keys VALUES ('\x06dc0429a1081fbf1d1f405a6f7e6281', '35u6sxnssv48r-41', '2027-01-10 10:42:59.247+00');
INSERT INTO starling.keys VALUES ('\x1f55323fc6d19d208f51a40f96c5ca1c', '35u6sxnssv48r-47', '2027-01-10 10:42:59.689+00');
INSERT INTO starling.keys VALUES ('\x2410d9fe2e7dfaa62d7eb5d759eb1a53', '35u6sxnssv48r-3u', '2027-01-10 10:42:53.557+00');
INSERT INTO starling.keys VALUES ('\x26b86f5952510f62dbaffdf7149553cf', '35u6sxnssv48r-8', '2027-01-10 10:42:44.784+00');
INSERT INTO starling.keys VALUES ('\x2965a358553aa77d8b1fe36edf1ecd71', '35u6sxnssv48r-3x', '2027-01-10 10:42:58.793+00');
INSERT INTO starling.keys VALUES ('\x2beb08d4fbbd49cc39fa48642d0b59ce', '35u6sxnssv48r-4d', '2027-01-10 10:43:00.276+00');
INSERT INTO starling.keys VALUES ('\x35a41b02b13dcdbb656096ea4dca36d5', '35u6sxnssv48r-4j', '2027-01-10 10:43:00.877+00');
INSERT INTO starling.keys VALUES ('\x4c2445f3d9ac2d59045176df97578207', '35u6sxnssv48r-49', '2027-01-10 10:42:59.842+00');
INSERT INTO starling.keys VALUES ('\x4fed3c2590d8d431e3aa59fa847e8116', '35u6sxnssv48r-45', '2027-01-10 10:42:59.561+00');
INSERT INTO starling.keys VALUES ('\x53febc0b3fd7371d59c7f2141a5f684d', '35u6sxnssv48r-4b', '2027-01-10 10:43:00.012+00');
INSERT INTO starling.keys VALUES ('\x5858b9be5a7ef2cbe1a0a3cd4b9efc7e', '35u6sxnssv48r-3q', '2027-01-10 10:42:50.413+00');
INSERT INTO starling.keys VALUES ('\x59b5a3d2ffeed077d9760f88481458a9', '35u6sxnssv48r-4h', '2027-01-10 10:43:00.636+00');
INSERT INTO starling.keys VALUES ('\x616e307323d0f8090f2e8ed209ead474', '35u6sxnssv48r-43', '2027-01-10 10:42:59.42+00');
INSERT INTO starling.keys VALUES ('\x6ed868eee0a2c8aeeb50a1c45ff10ab7', '35u6sxnssv48r-3s', '2027-01-10 10:42:51.972+00');
INSERT INTO starling.keys VALUES ('\xa9efa7be871f66789afcbc687c9bd391', '35u6sxnssv48r-4f', '2027-01-10 10:43:00.404+00');
INSERT INTO starling.keys VALUES ('\xaa380b3c8fcb093eae08e3ba5ad2e7da', '35u6sxnssv48r-3z', '2027-01-10 10:42:59.001+00');
INSERT INTO starling.keys VALUES ('\xd3f9de95a3349db7f3c27b0fa479efd3', '35u6sxnssv48r-3o', '2027-01-10 10:42:49.97+00');
INSERT INTO starling.membership_log VALUES ('2027-01-10 10:42:46.963446+00', 'cbc6444c-2e11-4663-913f-ff374a1a2b10', 'kept:thread', 'eve', 'remove');
INSERT INTO starling.membership_log VALUES ('2027-01-10 10:43:04.214417+00', 'a1dad3cc-9f09-4283-ac9d-3940288a95d9', 'ben@club:chess', 'amy@club:chess', 'block');
INSERT INTO starling.membership_progress VALUES (7307736851185714623, NULL, true);
INSERT INTO starling.memberships VALUES ('kept:thread', 'ann', '2027-01-10 10:42:46.905+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:thread', 'bob', '2027-01-10 10:42:46.931+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:long', 'bob', '2027-01-10 10:42:46.943+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:empty', 'bob', '2027-01-10 10:42:46.943+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:long', 'eve', '2027-01-10 10:42:46.951+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:empty', 'eve', '2027-01-10 10:42:46.956+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:thread', 'cy', '2027-01-10 10:43:02.192+00', 'moderator', NULL, false, NULL, '2027-01-10 10:42:48.029+00', NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:short', 'cy', '2027-01-10 10:43:02.21+00', 'member', '{"title":"ü 🐦"}', false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:long', 'cy', '2027-01-10 10:43:02.227+00', 'member', NULL, true, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('kept:empty', 'cy', '2027-01-10 10:43:02.231+00', 'member', NULL, false, '-infinity', NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('room:1', 'ida@room:1', '2027-01-10 10:43:02.26+00', 'member', '{"color":"teal"}', false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('room:1', 'sue@room:1', '2027-01-10 10:43:02.373+00', 'member', NULL, false, NULL, '2027-01-10 10:43:02.337+00', '2027-01-10 10:43:02.337+00', NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('club:chess', 'amy@club:chess', '2024-03-04 09:31:00+00', 'member', NULL, false, NULL, NULL, NULL, NULL, true, false, true);
INSERT INTO starling.memberships VALUES ('club:chess', 'ben@club:chess', '2024-03-04 09:31:00+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, true);
INSERT INTO starling.memberships VALUES ('club:chess:direct', 'ben@club:chess', '2027-01-10 10:43:04.109+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.memberships VALUES ('club:chess', 'cal@club:chess', '2024-03-04 09:31:00+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, true);
INSERT INTO starling.memberships VALUES ('club:chess:direct', 'amy@club:chess', '2027-01-10 10:43:04.109+00', 'member', NULL, false, NULL, NULL, NULL, '', false, false, false);
INSERT INTO starling.memberships VALUES ('club:push', 'pia', '2027-01-10 10:43:04.872+00', 'member', NULL, false, NULL, NULL, NULL, NULL, false, false, false);
INSERT INTO starling.mentions VALUES ('35u6sxnssv48r-4l', 'ida@room:1', 'room:1', '2027-01-10 10:43:02.26+00', '', '2027-01-10 10:43:02.316+00', 5760256239165662011, 200, true, false);
INSERT INTO starling.mentions VALUES ('35u6sxnssv48r-4p', 'ida@room:1', 'room:1', '2027-01-10 10:43:02.26+00', '', '2027-01-10 10:43:02.386+00', 5760256239165662011, 206, true, false);
INSERT INTO starling.mentions VALUES ('35u6sxnssv48r-4q', 'ida@room:1', 'room:1', '2027-01-10 10:43:02.26+00', '35u6sxnssv48r-4p', '2027-01-10 10:43:02.389+00', 5760256239165662011, 207, false, false);
INSERT INTO starling.mentions VALUES ('35u6sxnssv48r-4q', 'sue@room:1', 'room:1', '2027-01-10 10:43:02.373+00', '35u6sxnssv48r-4p', '2027-01-10 10:43:02.389+00', 5760256239165662011, 207, false, false);
INSERT INTO starling.mentions VALUES ('35u6sxnssv48r-4m', 'ida@room:1', 'room:1', '2027-01-10 10:43:02.26+00', '35u6sxnssv48r-4l', '2027-01-10 10:43:02.329+00', 5760256239165662011, 201, false, true);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-6', 'kept:short', '2027-01-10 10:42:44.711+00', 5760256239165662011, 3, 'message', 'ann', '{"name":"name of ann"}', '"it''s \"ü\" \\ 🐦 \u0000"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-8', 'kept:short', '2027-01-10 10:42:44.784+00', 5760256239165662011, 5, 'message', 'bob', '{"name":"name of bob"}', '"with a key"', 0, '\x01016b0f3335753673786e7373763438722d320000', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-9', 'kept:short', '2027-01-10 10:42:44.807+00', 5760256239165662011, 6, 'message', NULL, NULL, '"no author"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-f', 'kept:long', '2027-01-10 10:42:44.991+00', 5760256239165662011, 12, 'message', 'ann', '{"name":"name of ann"}', '"it''s \"ü\" \\ 🐦 \u0000"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-h', 'kept:long', '2027-01-10 10:42:45.006+00', 5760256239165662011, 14, 'message', 'bob', '{"name":"name of bob"}', '"with a key"', 0, '\x01016b0f3335753673786e7373763438722d620000', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-i', 'kept:long', '2027-01-10 10:42:45.014+00', 5760256239165662011, 15, 'message', NULL, NULL, '"no author"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-j', 'kept:long', '2027-01-10 10:42:45.021+00', 5760256239165662011, 16, 'message', NULL, NULL, '"0"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-k', 'kept:long', '2027-01-10 10:42:45.059+00', 5760256239165662011, 17, 'message', NULL, NULL, '"1"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-l', 'kept:long', '2027-01-10 10:42:45.062+00', 5760256239165662011, 18, 'message', NULL, NULL, '"2"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-m', 'kept:long', '2027-01-10 10:42:45.068+00', 5760256239165662011, 19, 'message', NULL, NULL, '"3"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-n', 'kept:long', '2027-01-10 10:42:45.079+00', 5760256239165662011, 20, 'message', NULL, NULL, '"4"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-o', 'kept:long', '2027-01-10 10:42:45.098+00', 5760256239165662011, 21, 'message', NULL, NULL, '"5"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-p', 'kept:long', '2027-01-10 10:42:45.102+00', 5760256239165662011, 22, 'message', NULL, NULL, '"6"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-q', 'kept:long', '2027-01-10 10:42:45.12+00', 5760256239165662011, 23, 'message', NULL, NULL, '"7"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-r', 'kept:long', '2027-01-10 10:42:45.159+00', 5760256239165662011, 24, 'message', NULL, NULL, '"8"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-s', 'kept:long', '2027-01-10 10:42:45.172+00', 5760256239165662011, 25, 'message', NULL, NULL, '"9"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-t', 'kept:long', '2027-01-10 10:42:45.183+00', 5760256239165662011, 26, 'message', NULL, NULL, '"10"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-u', 'kept:long', '2027-01-10 10:42:45.19+00', 5760256239165662011, 27, 'message', NULL, NULL, '"11"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-v', 'kept:long', '2027-01-10 10:42:45.203+00', 5760256239165662011, 28, 'message', NULL, NULL, '"12"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-w', 'kept:long', '2027-01-10 10:42:45.21+00', 5760256239165662011, 29, 'message', NULL, NULL, '"13"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-x', 'kept:long', '2027-01-10 10:42:45.22+00', 5760256239165662011, 30, 'message', NULL, NULL, '"14"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-y', 'kept:long', '2027-01-10 10:42:45.256+00', 5760256239165662011, 31, 'message', NULL, NULL, '"15"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-z', 'kept:long', '2027-01-10 10:42:45.281+00', 5760256239165662011, 32, 'message', NULL, NULL, '"16"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-10', 'kept:long', '2027-01-10 10:42:45.318+00', 5760256239165662011, 33, 'message', NULL, NULL, '"17"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-11', 'kept:long', '2027-01-10 10:42:45.352+00', 5760256239165662011, 34, 'message', NULL, NULL, '"18"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-12', 'kept:long', '2027-01-10 10:42:45.358+00', 5760256239165662011, 35, 'message', NULL, NULL, '"19"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-13', 'kept:long', '2027-01-10 10:42:45.367+00', 5760256239165662011, 36, 'message', NULL, NULL, '"20"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-14', 'kept:long', '2027-01-10 10:42:45.376+00', 5760256239165662011, 37, 'message', NULL, NULL, '"21"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-15', 'kept:long', '2027-01-10 10:42:45.388+00', 5760256239165662011, 38, 'message', NULL, NULL, '"22"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-16', 'kept:long', '2027-01-10 10:42:45.412+00', 5760256239165662011, 39, 'message', NULL, NULL, '"23"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-17', 'kept:long', '2027-01-10 10:42:45.465+00', 5760256239165662011, 40, 'message', NULL, NULL, '"24"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-18', 'kept:long', '2027-01-10 10:42:45.479+00', 5760256239165662011, 41, 'message', NULL, NULL, '"25"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-19', 'kept:long', '2027-01-10 10:42:45.486+00', 5760256239165662011, 42, 'message', NULL, NULL, '"26"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1a', 'kept:long', '2027-01-10 10:42:45.497+00', 5760256239165662011, 43, 'message', NULL, NULL, '"27"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1b', 'kept:long', '2027-01-10 10:42:45.524+00', 5760256239165662011, 44, 'message', NULL, NULL, '"28"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1c', 'kept:long', '2027-01-10 10:42:45.551+00', 5760256239165662011, 45, 'message', NULL, NULL, '"29"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1d', 'kept:long', '2027-01-10 10:42:45.573+00', 5760256239165662011, 46, 'message', NULL, NULL, '"30"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1e', 'kept:long', '2027-01-10 10:42:45.591+00', 5760256239165662011, 47, 'message', NULL, NULL, '"31"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1f', 'kept:long', '2027-01-10 10:42:45.668+00', 5760256239165662011, 48, 'message', NULL, NULL, '"32"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1g', 'kept:long', '2027-01-10 10:42:45.706+00', 5760256239165662011, 49, 'message', NULL, NULL, '"33"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1h', 'kept:long', '2027-01-10 10:42:45.767+00', 5760256239165662011, 50, 'message', NULL, NULL, '"34"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1i', 'kept:long', '2027-01-10 10:42:45.781+00', 5760256239165662011, 51, 'message', NULL, NULL, '"35"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1j', 'kept:long', '2027-01-10 10:42:45.801+00', 5760256239165662011, 52, 'message', NULL, NULL, '"36"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1k', 'kept:long', '2027-01-10 10:42:45.824+00', 5760256239165662011, 53, 'message', NULL, NULL, '"37"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1l', 'kept:long', '2027-01-10 10:42:45.853+00', 5760256239165662011, 54, 'message', NULL, NULL, '"38"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1m', 'kept:long', '2027-01-10 10:42:45.865+00', 5760256239165662011, 55, 'message', NULL, NULL, '"39"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1n', 'kept:long', '2027-01-10 10:42:45.879+00', 5760256239165662011, 56, 'message', NULL, NULL, '"40"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1o', 'kept:long', '2027-01-10 10:42:45.886+00', 5760256239165662011, 57, 'message', NULL, NULL, '"41"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1p', 'kept:long', '2027-01-10 10:42:45.891+00', 5760256239165662011, 58, 'message', NULL, NULL, '"42"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1q', 'kept:long', '2027-01-10 10:42:45.902+00', 5760256239165662011, 59, 'message', NULL, NULL, '"43"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1r', 'kept:long', '2027-01-10 10:42:45.907+00', 5760256239165662011, 60, 'message', NULL, NULL, '"44"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1s', 'kept:long', '2027-01-10 10:42:45.912+00', 5760256239165662011, 61, 'message', NULL, NULL, '"45"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1t', 'kept:long', '2027-01-10 10:42:45.919+00', 5760256239165662011, 62, 'message', NULL, NULL, '"46"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1u', 'kept:long', '2027-01-10 10:42:45.925+00', 5760256239165662011, 63, 'message', NULL, NULL, '"47"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1v', 'kept:long', '2027-01-10 10:42:45.953+00', 5760256239165662011, 64, 'message', NULL, NULL, '"48"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1w', 'kept:long', '2027-01-10 10:42:45.962+00', 5760256239165662011, 65, 'message', NULL, NULL, '"49"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1x', 'kept:long', '2027-01-10 10:42:45.971+00', 5760256239165662011, 66, 'message', NULL, NULL, '"50"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4', 'kept:short', '2027-01-10 10:42:44.648+00', 5760256239165662011, 1, 'message', 'ann', '{"name":"name of ann"}', '"third"', 2, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-5', 'kept:short', '2027-01-10 10:42:44.66+00', 5760256239165662011, 2, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-7', 'kept:short', '2027-01-10 10:42:44.73+00', 5760256239165662011, 4, 'message', NULL, NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-d', 'kept:long', '2027-01-10 10:42:44.974+00', 5760256239165662011, 10, 'message', 'ann', '{"name":"name of ann"}', '"third"', 2, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1y', 'kept:long', '2027-01-10 10:42:45.992+00', 5760256239165662011, 67, 'message', NULL, NULL, '"51"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-1z', 'kept:long', '2027-01-10 10:42:46.013+00', 5760256239165662011, 68, 'message', NULL, NULL, '"52"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-20', 'kept:long', '2027-01-10 10:42:46.064+00', 5760256239165662011, 69, 'message', NULL, NULL, '"53"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-21', 'kept:long', '2027-01-10 10:42:46.068+00', 5760256239165662011, 70, 'message', NULL, NULL, '"54"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-22', 'kept:long', '2027-01-10 10:42:46.077+00', 5760256239165662011, 71, 'message', NULL, NULL, '"55"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-23', 'kept:long', '2027-01-10 10:42:46.083+00', 5760256239165662011, 72, 'message', NULL, NULL, '"56"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-24', 'kept:long', '2027-01-10 10:42:46.087+00', 5760256239165662011, 73, 'message', NULL, NULL, '"57"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-25', 'kept:long', '2027-01-10 10:42:46.1+00', 5760256239165662011, 74, 'message', NULL, NULL, '"58"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-26', 'kept:long', '2027-01-10 10:42:46.101+00', 5760256239165662011, 75, 'message', NULL, NULL, '"59"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-27', 'kept:long', '2027-01-10 10:42:46.105+00', 5760256239165662011, 76, 'message', NULL, NULL, '"60"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-28', 'kept:long', '2027-01-10 10:42:46.11+00', 5760256239165662011, 77, 'message', NULL, NULL, '"61"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-29', 'kept:long', '2027-01-10 10:42:46.113+00', 5760256239165662011, 78, 'message', NULL, NULL, '"62"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2a', 'kept:long', '2027-01-10 10:42:46.117+00', 5760256239165662011, 79, 'message', NULL, NULL, '"63"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2b', 'kept:long', '2027-01-10 10:42:46.119+00', 5760256239165662011, 80, 'message', NULL, NULL, '"64"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2c', 'kept:long', '2027-01-10 10:42:46.123+00', 5760256239165662011, 81, 'message', NULL, NULL, '"65"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2d', 'kept:long', '2027-01-10 10:42:46.151+00', 5760256239165662011, 82, 'message', NULL, NULL, '"66"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2e', 'kept:long', '2027-01-10 10:42:46.156+00', 5760256239165662011, 83, 'message', NULL, NULL, '"67"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2f', 'kept:long', '2027-01-10 10:42:46.164+00', 5760256239165662011, 84, 'message', NULL, NULL, '"68"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2g', 'kept:long', '2027-01-10 10:42:46.167+00', 5760256239165662011, 85, 'message', NULL, NULL, '"69"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2h', 'kept:long', '2027-01-10 10:42:46.176+00', 5760256239165662011, 86, 'message', NULL, NULL, '"70"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2i', 'kept:long', '2027-01-10 10:42:46.18+00', 5760256239165662011, 87, 'message', NULL, NULL, '"71"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2j', 'kept:long', '2027-01-10 10:42:46.185+00', 5760256239165662011, 88, 'message', NULL, NULL, '"72"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2k', 'kept:long', '2027-01-10 10:42:46.188+00', 5760256239165662011, 89, 'message', NULL, NULL, '"73"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2l', 'kept:long', '2027-01-10 10:42:46.191+00', 5760256239165662011, 90, 'message', NULL, NULL, '"74"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2m', 'kept:long', '2027-01-10 10:42:46.203+00', 5760256239165662011, 91, 'message', NULL, NULL, '"75"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2n', 'kept:long', '2027-01-10 10:42:46.22+00', 5760256239165662011, 92, 'message', NULL, NULL, '"76"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2o', 'kept:long', '2027-01-10 10:42:46.237+00', 5760256239165662011, 93, 'message', NULL, NULL, '"77"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2p', 'kept:long', '2027-01-10 10:42:46.269+00', 5760256239165662011, 94, 'message', NULL, NULL, '"78"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2q', 'kept:long', '2027-01-10 10:42:46.287+00', 5760256239165662011, 95, 'message', NULL, NULL, '"79"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2r', 'kept:long', '2027-01-10 10:42:46.313+00', 5760256239165662011, 96, 'message', NULL, NULL, '"80"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2s', 'kept:long', '2027-01-10 10:42:46.34+00', 5760256239165662011, 97, 'message', NULL, NULL, '"81"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2t', 'kept:long', '2027-01-10 10:42:46.346+00', 5760256239165662011, 98, 'message', NULL, NULL, '"82"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2u', 'kept:long', '2027-01-10 10:42:46.355+00', 5760256239165662011, 99, 'message', NULL, NULL, '"83"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2v', 'kept:long', '2027-01-10 10:42:46.368+00', 5760256239165662011, 100, 'message', NULL, NULL, '"84"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2w', 'kept:long', '2027-01-10 10:42:46.377+00', 5760256239165662011, 101, 'message', NULL, NULL, '"85"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2x', 'kept:long', '2027-01-10 10:42:46.392+00', 5760256239165662011, 102, 'message', NULL, NULL, '"86"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2y', 'kept:long', '2027-01-10 10:42:46.403+00', 5760256239165662011, 103, 'message', NULL, NULL, '"87"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-2z', 'kept:long', '2027-01-10 10:42:46.422+00', 5760256239165662011, 104, 'message', NULL, NULL, '"88"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-30', 'kept:long', '2027-01-10 10:42:46.442+00', 5760256239165662011, 105, 'message', NULL, NULL, '"89"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-31', 'kept:long', '2027-01-10 10:42:46.458+00', 5760256239165662011, 106, 'message', NULL, NULL, '"90"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-32', 'kept:long', '2027-01-10 10:42:46.481+00', 5760256239165662011, 107, 'message', NULL, NULL, '"91"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-33', 'kept:long', '2027-01-10 10:42:46.508+00', 5760256239165662011, 108, 'message', NULL, NULL, '"92"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-34', 'kept:long', '2027-01-10 10:42:46.517+00', 5760256239165662011, 109, 'message', NULL, NULL, '"93"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-35', 'kept:long', '2027-01-10 10:42:46.523+00', 5760256239165662011, 110, 'message', NULL, NULL, '"94"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-36', 'kept:long', '2027-01-10 10:42:46.538+00', 5760256239165662011, 111, 'message', NULL, NULL, '"95"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-37', 'kept:long', '2027-01-10 10:42:46.563+00', 5760256239165662011, 112, 'message', NULL, NULL, '"96"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-38', 'kept:long', '2027-01-10 10:42:46.584+00', 5760256239165662011, 113, 'message', NULL, NULL, '"97"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-39', 'kept:long', '2027-01-10 10:42:46.6+00', 5760256239165662011, 114, 'message', NULL, NULL, '"98"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3a', 'kept:long', '2027-01-10 10:42:46.614+00', 5760256239165662011, 115, 'message', NULL, NULL, '"99"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3d', 'kept:thread', '2027-01-10 10:42:46.979+00', 5760256239165662011, 121, 'message', 'ann', '{"name":"name of ann"}', '"question"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3f', 'kept:thread', '2027-01-10 10:42:46.983+00', 5760256239165662011, 123, 'message', 'bob', '{"name":"name of bob"}', '"message"', 0, '\x0100103335753673786e7373763438722d33630000', '35u6sxnssv48r-3d');
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3g', 'kept:thread', '2027-01-10 10:42:46.99+00', 5760256239165662011, 124, 'like', 'ann', '{"name":"name of ann"}', '"like"', 0, '\x0100103335753673786e7373763438722d33620000', '35u6sxnssv48r-3f');
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3h', 'kept:thread', '2027-01-10 10:42:46.993+00', 5760256239165662011, 125, 'like', 'bob', '{"name":"name of bob"}', '"like"', 0, '\x0100103335753673786e7373763438722d33630000', '35u6sxnssv48r-3e');
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3j', 'kept:thread', '2027-01-10 10:42:47.051+00', 5760256239165662011, 129, 'message', 'ann', '{"name":"name of ann"}', '"unread"', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('a05b71bc-7d02-4634-bd13-1e639256a2a6', 'kept:thread', '2027-01-10 10:42:48.029+00', 5760256239165662011, 130, 'like', 'cy', '{"name": "Cy"}', '"SQL"', 0, '\x012461303562373162632d376430322d343633342d626431332d316536333932353661326136000000', '35u6sxnssv48r-3d');
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3e', 'kept:thread', '2027-01-10 10:42:46.981+00', 5760256239165662011, 122, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3i', 'kept:thread', '2027-01-10 10:42:47.032+00', 5760256239165662011, 127, 'like', 'bob', NULL, NULL, 0, '\x0100103335753673786e7373763438722d33630000', '35u6sxnssv48r-3d');
INSERT INTO starling.messages VALUES ('05e2c5415883355e164221a658d7', 'club:chess', '2024-03-04 09:31:00+00', -9223372036854775808, 1217079724, 'message', 'ben@club:chess', '{"name":"Ben"}', '{"text":"first"}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('06c64ef1b569d15043cc599213ac', 'club:chess', '2024-03-04 09:32:00+00', -9223372036854775808, 3185195328, 'message', 'ben@club:chess', '{"name":"Ben"}', '{"text":"second"}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('db0e10021d319499b04c11b02781', 'club:chess', '2024-03-04 09:33:00+00', -9223372036854775808, 3824371748, 'message', 'ben@club:chess', '{"name":"Ben"}', '{"text":"third"}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('67cc85d31b5b6ad2736b2759a4b8', 'club:chess', '2024-03-04 09:34:00+00', -9223372036854775808, 4323186699, 'reaction', 'amy@club:chess', '{"name":"Ben"}', '{"text":"👍"}', 0, NULL, '05e2c5415883355e164221a658d7');
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4u', 'club:chess', '2027-01-10 10:43:04.152+00', 5760256239165662011, 212, 'message', 'tom', NULL, '{"quote":"05e2c5415883355e164221a658d7","text":"a quote"}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3m', 'kept:ai:text', '2027-01-10 10:42:49.503+00', 5760256239165662011, 131, 'turn', 'ann', NULL, '{"message":{"id":"Iza8HuYXVgSPrQjM","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"17isspvgkx83e1fwyb7r1h6xh7e","key":"17isspvgkx83e1fwyb7r1h6xh7e","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a346462363530653831376334633363323566363431323166653035623565376137633263323465363337323766393934383630643366326632303836343839393935396537633330346531353339366435636635366430646538646438333738653336373261613238306235383565326237646139643238346134623132646300626f64793d31383166306430616431313132656165373765613039623662663962386261320000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3u', 'kept:ai:python', '2027-01-10 10:42:53.557+00', 5760256239165662011, 146, 'turn', 'ann', NULL, '{"message":{"id":"TYNkIV4LAaY9AmbM","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-vsp7srb114eb1r4rfp516k4x6s","request":"62ghvc1ujidrl1z0jxh5nhr7uz","key":"62ghvc1ujidrl1z0jxh5nhr7uz","replaces":[],"state":"done","items":["plain text",{"type":"data-weather","data":{"degrees":3}}]}', 1, '\x01aa016170693a356439333266653933376539353162346239616363653462333739336130333965376233623634343362323665383230643032626237373632353336333632383039666263623930633330366266613866656134323930613361653965643232383937383334306561383938626565326634303462356533643138333733653900626f64793d64356665616531633733623962323938343635373536326338643563623966310000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4v', 'club:chess', '2027-01-10 10:43:04.176+00', 5760256239165662011, 213, 'message', 'tom', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-41', 'kept:ai:regenerated', '2027-01-10 10:42:59.247+00', 5760256239165662011, 160, 'turn', 'ann', NULL, '{"message":{"id":"deQw9sleca9yU2Nq","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-16a566p1u8x5zy1iaboi14xb8yw","request":"esj85c1dl4whv13nduys1wxma3m","key":"esj85c1dl4whv13nduys1wxma3m","replaces":["1vder6bun5j02293h021v9lzwm/deQw9sleca9yU2Nq","1vder6bun5j02293h021v9lzwm/answer-1vder6bun5j02293h021v9lzwm"],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a336131386663333266363538346135636335313531346538313465356438396261643235313237623939636262353462383331666462636362376630396563643864333332653233333439643063306164666231363435373566333535303337616638666533356130356464303538313530303132373239316663396337393600626f64793d64643735316434656536383261386662313838656537643238643365346133370000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-43', 'kept:ai:edited', '2027-01-10 10:42:59.42+00', 5760256239165662011, 164, 'turn', 'ann', NULL, '{"message":{"id":"s9dkFTet43nOgsev","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"12vydhl1jmxsx51bx8qyw1k6ssln","key":"12vydhl1jmxsx51bx8qyw1k6ssln","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a383139396634643231356631656532393032366333633332613538343530616234613237626233373161333831383035613831653534343133643531373135366336616139313866306132366239363333303237636132616461363935373832343063306363643162383037336534306566653135626634383436663236393600626f64793d37313635346136346135346562626462323066326139353164343233666664340000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-45', 'kept:ai:edited', '2027-01-10 10:42:59.561+00', 5760256239165662011, 168, 'turn', 'ann', NULL, '{"message":{"id":"Sk7MjxQY1gd54y1d","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-12vydhl1jmxsx51bx8qyw1k6ssln","request":"19iyoco1ikokslzuwlf31ocwa5l","key":"19iyoco1ikokslzuwlf31ocwa5l","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a386132333666326635383364663864313964333233343033343434313137623230636639383665633739323530646337663462383538386430363635626465383063613166663261343765303563663261633765366532373032393266393862396633326465616166323334363731316336393035633631663463636136666500626f64793d64633638636138643163303261346638613462636134623661653835343230350000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4l', 'room:1', '2027-01-10 10:43:02.316+00', 5760256239165662011, 200, 'message', 'tom', NULL, '{"files":[{"id":"4gxouwxgtjfzpiomjncqtsanea","name":"early.png","size":24,"type":"image/png"}],"mentions":[{"id":"ida@room:1","name":"Ida"}],"text":"early invoice for @Ida"}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4m', 'room:1', '2027-01-10 10:43:02.329+00', 5760256239165662011, 201, 'message', 'tom', NULL, '{"notify":["ida@room:1","sue@room:1"],"text":"a reply"}', 0, NULL, '35u6sxnssv48r-4l');
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4p', 'room:1', '2027-01-10 10:43:02.386+00', 5760256239165662011, 206, 'message', 'tom', NULL, '{"files":[{"id":"za27tlrywneyiufrwhhyifchxj","name":"late.png","size":24,"type":"image/png"}],"mentions":[{"id":"ida@room:1","name":"Ida"}],"text":"late invoice for @Ida"}', 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4q', 'room:1', '2027-01-10 10:43:02.389+00', 5760256239165662011, 207, 'message', 'tom', NULL, '{"notify":["ida@room:1","sue@room:1"],"text":"a reply"}', 0, NULL, '35u6sxnssv48r-4p');
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4b', 'kept:ai:tools', '2027-01-10 10:43:00.012+00', 5760256239165662011, 180, 'turn', 'ann', NULL, '{"message":{"id":"ZsZnGP8tkI6OsUZN","role":"user","parts":[{"type":"text","text":"locate"}]},"after":null,"request":"5hvsxp1hmje5jz0is5d1xc6a0u","key":"5hvsxp1hmje5jz0is5d1xc6a0u","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"tool-input-start","toolCallId":"locate","toolName":"locate","dynamic":false},{"type":"tool-input-delta","toolCallId":"locate","inputTextDelta":""},"{\"what\":\"nest\"}",{"type":"tool-input-available","toolCallId":"locate","toolName":"locate","input":{"what":"nest"}},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"tool-calls"}]}', 1, '\x01aa016170693a346639363566646331383833353464663061363430373032363037376634396537333135386462303730653130373961346438353931363366613766393337336262613137653662396532343164366461653462343733373839326538623032333737626462386134336335383464623432366234383166343165303930623700626f64793d31373861316362366266396266383862306134626231383230633933656162620000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4d', 'kept:ai:tools', '2027-01-10 10:43:00.276+00', 5760256239165662011, 184, 'turn', 'ann', NULL, '{"message":{"id":"answer-5hvsxp1hmje5jz0is5d1xc6a0u","role":"assistant","parts":[{"type":"step-start"},{"type":"reasoning","id":"r","text":"thinking","state":"done"},{"type":"tool-locate","toolCallId":"locate","state":"output-available","input":{"what":"nest"},"output":"in the tree"},{"type":"text","text":"it''s \"ü\" 🐦","state":"done"}]},"after":"ZsZnGP8tkI6OsUZN","request":"i49mlkl7x8kz8skw3vyi7iew","key":"after-35u6sxnssv48r-4b","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a393636343731306365326566303062646162633665653962663262623766383461373131363238343833363032363564653265393266346161393663386239366461643664343064356438303238396534666138643638336265653461626539316430303264366630333961326362616131383263656232643031393133383500626f64793d36333566656239373132643764396632656335663539613562306661393437360000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4n', 'room:1', '2027-01-10 10:43:02.333+00', 5760256239165662011, 202, 'message', 'tom', NULL, '{"text":"early Rechnung über 請求書"}', 1, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4o', 'room:1', '2027-01-10 10:43:02.337+00', 5760256239165662011, 203, 'message', 'tom', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4r', 'room:1', '2027-01-10 10:43:02.395+00', 5760256239165662011, 208, 'message', 'tom', NULL, '{"text":"late Rechnung über 請求書"}', 1, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4s', 'room:1', '2027-01-10 10:43:02.397+00', 5760256239165662011, 209, 'message', 'tom', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-e', 'kept:long', '2027-01-10 10:42:44.989+00', 5760256239165662011, 11, 'message', 'ann', NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-g', 'kept:long', '2027-01-10 10:42:44.996+00', 5760256239165662011, 13, 'message', NULL, NULL, NULL, 0, NULL, NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3o', 'kept:ai:text', '2027-01-10 10:42:49.97+00', 5760256239165662011, 135, 'turn', 'ann', NULL, '{"message":{"id":"LvwUtl0EpnBGhov3","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-17isspvgkx83e1fwyb7r1h6xh7e","request":"1safptjmaxnau1yo8ghpjbk0r3","key":"1safptjmaxnau1yo8ghpjbk0r3","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a653866383138333134343035663730373332333564373034343662636433353431623436633661663662633938663466663665613334626263663832623135386164313465323065383332316363356335333739653137373065303664636463376433306331663566323139623031376264353331613536376261616366333800626f64793d38613661356332643538333635653333313466643537356337623766313531620000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3q', 'kept:ai:failed', '2027-01-10 10:42:50.413+00', 5760256239165662011, 139, 'turn', 'ann', NULL, '{"message":{"id":"OjxBC16YpQ6wgd2q","role":"user","parts":[{"type":"text","text":"fail"}]},"after":null,"request":"1kwmifk17ldnwute5mnudqr18k","key":"1kwmifk17ldnwute5mnudqr18k","replaces":[],"state":"failed","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"error","errorText":"overloaded"},{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a386434306465333131303337313930356363336162336532333061386164663935613934663731383432353832366134333535623330373733303133333266633961663535626238363437323134306561626337643564343761313330623937383463653937323935643130373139343735636331333038376137373663373200626f64793d31663162313438363537616166313430323539313030373939356632373061660000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3s', 'kept:ai:python', '2027-01-10 10:42:51.972+00', 5760256239165662011, 143, 'turn', 'ann', NULL, '{"message":{"id":"VVOmsLamUFlLYJeK","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"vsp7srb114eb1r4rfp516k4x6s","key":"vsp7srb114eb1r4rfp516k4x6s","replaces":[],"state":"done","items":["plain text",{"type":"data-weather","data":{"degrees":3}}]}', 1, '\x01aa016170693a646135636131323139663134663835343064613038613434386265376130326162343937643965383862633137353130623531373766633334323732396434366336323130346438393262316163653766326537656465633261353139393238626438303138393136623434656465623837383162393363353334613761656300626f64793d65386232633364656562396637333863326137663835623634383261613434390000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3v', 'kept:ai:lost', '2027-01-10 10:42:53.649+00', 5760256239165662011, 149, 'turn', 'ann', NULL, '{"message":{"id":"a8DEaeq4W5aWGwnJ","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"16up8kwqqqsb71e9oc10gzqc7d","key":"16up8kwqqqsb71e9oc10gzqc7d","replaces":[],"state":"lost","items":["half an"]}', 1, '\x010000000005', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3x', 'kept:ai:regenerated', '2027-01-10 10:42:58.793+00', 5760256239165662011, 152, 'turn', 'ann', NULL, '{"message":{"id":"yay5R2u5HmLvo95U","role":"user","parts":[{"type":"text","text":"first"}]},"after":null,"request":"16a566p1u8x5zy1iaboi14xb8yw","key":"16a566p1u8x5zy1iaboi14xb8yw","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a376366303635663162323530396635393762313534353839636462343332393330373362656530653462366162356533386263653934633166346334306336353331333765613661363462326561653532353134363564316361346138383837656631653863343564393162663837333434613266306466386233656137393000626f64793d36326365353133393662366165336163303866623961333262333063366364620000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4j', 'kept:ai:stopped', '2027-01-10 10:43:00.877+00', 5760256239165662011, 196, 'turn', 'ann', NULL, '{"message":{"id":"jI52XPy4fm0sKUXm","role":"user","parts":[{"type":"text","text":"wait"}]},"after":null,"request":"1pu3u8z1j94v271sphh6siqhusp","key":"1pu3u8z1j94v271sphh6siqhusp","replaces":[],"state":"stopped","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦"]}', 1, '\x01aa016170693a393230326336376364346239393639663436336437303434633331336131663437393339343432613961353138653864363630356561363133666664633438376265646465306261393263326431616439313432636135323434303936323732643133666634303033373730613063613635626234663866343930616562653800626f64793d64653331336432303961623632336564386330323332656235353237633536660000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-3z', 'kept:ai:regenerated', '2027-01-10 10:42:59.001+00', 5760256239165662011, 156, 'turn', 'ann', NULL, '{"message":{"id":"deQw9sleca9yU2Nq","role":"user","parts":[{"type":"text","text":"second"}]},"after":"answer-16a566p1u8x5zy1iaboi14xb8yw","request":"1vder6bun5j02293h021v9lzwm","key":"1vder6bun5j02293h021v9lzwm","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a663766353866636166356163623334613464396461623135393532343831643638376433396364393431336334663366666164336537353339393334633462386231353437346339623365646335326234636438343833393631323461323838333136643634336230623232393762363336643065653636616363333534643500626f64793d38393434616235653663633538616331323766653463316436396637366639640000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-47', 'kept:ai:edited', '2027-01-10 10:42:59.689+00', 5760256239165662011, 172, 'turn', 'ann', NULL, '{"message":{"id":"CQf8HcuHlNeGCgzT","role":"user","parts":[{"type":"text","text":"third"}]},"after":"answer-19iyoco1ikokslzuwlf31ocwa5l","request":"o543e4x9gqkz11onksq5m5bv7","key":"o543e4x9gqkz11onksq5m5bv7","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a656630623934373561313030646335376463633161353661636135613939636161393531383366636463616233383765356637363465653632346332313362633366646231623834376235653339653939313435653163313035363439353664393433326433643436363562326234653233336330353463393863386433316100626f64793d66653361623432653038656164633635623066346438323739393562333939380000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-49', 'kept:ai:edited', '2027-01-10 10:42:59.842+00', 5760256239165662011, 176, 'turn', 'ann', NULL, '{"message":{"id":"Sk7MjxQY1gd54y1d","parts":[{"type":"text","text":"better"}],"role":"user"},"after":"answer-12vydhl1jmxsx51bx8qyw1k6ssln","request":"1axoxjk1r0iu5a1rds8x2184zhsr","key":"1axoxjk1r0iu5a1rds8x2184zhsr","replaces":["19iyoco1ikokslzuwlf31ocwa5l/Sk7MjxQY1gd54y1d","19iyoco1ikokslzuwlf31ocwa5l/answer-19iyoco1ikokslzuwlf31ocwa5l","o543e4x9gqkz11onksq5m5bv7/CQf8HcuHlNeGCgzT","o543e4x9gqkz11onksq5m5bv7/answer-o543e4x9gqkz11onksq5m5bv7"],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a333036623663363438353532333364653336633032323139613539343064633063623665323736646435623536616336333531343533383438663063626232643061636263636337623363333064333733386163356336633766383631306231313538306333336534363337386163366466363138376166386431656437333100626f64793d65616532396131303737643736376531343661363831623430373137356436340000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4f', 'kept:ai:tools', '2027-01-10 10:43:00.404+00', 5760256239165662011, 188, 'turn', 'ann', NULL, '{"message":{"id":"IUKGIn2IPj7uAadS","role":"user","parts":[{"type":"text","text":"remove"}]},"after":"answer-5hvsxp1hmje5jz0is5d1xc6a0u","request":"13pn76wnfhzck1pwbyr117ujvxt","key":"13pn76wnfhzck1pwbyr117ujvxt","replaces":[],"state":"done","items":[{"type":"start"},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"tool-input-start","toolCallId":"remove","toolName":"remove","dynamic":false},{"type":"tool-input-delta","toolCallId":"remove","inputTextDelta":""},"{\"what\":\"nest\"}",{"type":"tool-input-available","toolCallId":"remove","toolName":"remove","input":{"what":"nest"}},{"type":"tool-approval-request","approvalId":"aitxt-goRvzGvuRBDpB7C6HqsrJRqU","toolCallId":"remove"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"tool-calls"}]}', 1, '\x01aa016170693a613562633530346534343835656561616139643266373861653032396130666361643461666433343763623438383332653764343065626537656662333865633461633238636562373061313734323933353833323139643631656633313130343462303033373334333961326535323963376433393663356464646335636600626f64793d61343966646436313832343932663532663238363136396161663464343837630000000f', NULL);
INSERT INTO starling.messages VALUES ('35u6sxnssv48r-4h', 'kept:ai:tools', '2027-01-10 10:43:00.636+00', 5760256239165662011, 192, 'turn', 'ann', NULL, '{"message":{"id":"answer-13pn76wnfhzck1pwbyr117ujvxt","role":"assistant","parts":[{"type":"step-start"},{"type":"reasoning","id":"r","text":"thinking","state":"done"},{"type":"tool-remove","toolCallId":"remove","state":"approval-responded","input":{"what":"nest"},"approval":{"id":"aitxt-goRvzGvuRBDpB7C6HqsrJRqU","approved":true}},{"type":"text","text":"it''s \"ü\" 🐦","state":"done"}]},"after":"IUKGIn2IPj7uAadS","request":"3spf9vsvc4ucujwq3n5n9nrz","key":"after-35u6sxnssv48r-4f","replaces":[],"state":"done","items":[{"type":"start"},{"type":"tool-output-available","toolCallId":"remove","output":"removed","dynamic":false},{"type":"start-step"},{"type":"reasoning-start","id":"r"},{"type":"reasoning-delta","id":"r","delta":""},"thinking",{"type":"reasoning-end","id":"r"},{"type":"text-start","id":"t"},{"type":"text-delta","id":"t","delta":""},"it''s \"ü\" 🐦",{"type":"text-end","id":"t"},{"type":"finish-step"},{"type":"finish","finishReason":"stop"}]}', 1, '\x01aa016170693a323138303764646537363031333063333032313430646634323565363434343766623438326337303234363534656235386431626637666663636361613537326638633862363830346361366134643964373366336136613039643330613036336264356265366437396163323338626537343335353139353932366331313000626f64793d63366532316637323365373932313963396232313830353761306666653239330000000f', NULL);
INSERT INTO starling.messages VALUES ('3ibpe36xsxpnw-2', 'club:push', '2027-01-10 10:43:04.894+00', 7403759134764163116, 1, 'message', 'tom', '{"name":"Tom"}', '{"text":"Are you there?"}', 0, NULL, NULL);
INSERT INTO starling.notice_consumers VALUES ('push', '', '2027-01-10 10:43:09.002+00');
INSERT INTO starling.notice_queues VALUES ('expo', 'club:push', 'pia', 'GduXt4BzP9x-v8BgKuv6Ib7Gi7LPPSf3', '2027-01-10 10:43:04.721+00', '2027-01-10 10:43:05+00', '2027-01-10 10:43:11.988+00', 2);
INSERT INTO starling.outbox OVERRIDING SYSTEM VALUE VALUES ('1055', 2, '7f1ae9ed-a309-4dea-b5f0-706accd48117', 'kept:outbox', 'message', 'shop', '"row 1"', NULL, NULL);
INSERT INTO starling.outbox OVERRIDING SYSTEM VALUE VALUES ('1055', 3, '7857e5cf-0477-44e0-917b-2d11f77bb7a7', 'kept:outbox', 'message', 'shop', '"row 2"', NULL, NULL);
INSERT INTO starling.owner VALUES ('default', true);
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (1, '000664b4-d966-5410-5441-19f0fd78aa7e', '2027-01-10 10:42:44.519065+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b00009985c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (2, '000664b4-d968-56db-d5db-653bfd78aa7e', '2027-01-10 10:42:44.649777+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0100a886c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (3, '000664b4-d968-c4b3-1988-753afd78aa7e', '2027-01-10 10:42:44.683263+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0200b486c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (4, '000664b4-d969-4cf1-567c-ee9dfd78aa7e', '2027-01-10 10:42:44.717091+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0300e786c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (5, '000664b4-d969-f7a9-57c9-ca19fd78aa7e', '2027-01-10 10:42:44.755635+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0400fb86c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (6, '000664b4-d96a-69d3-a738-ac67fd78aa7e', '2027-01-10 10:42:44.79402+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0500b087c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (7, '000664b4-d96a-c4c4-9852-b297fd78aa7e', '2027-01-10 10:42:44.813147+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0600c787c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (8, '000664b4-d96b-1850-e8f4-40defd78aa7e', '2027-01-10 10:42:44.829945+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0700dd87c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (9, '000664b4-d96c-289a-764c-6c7afd78aa7e', '2027-01-10 10:42:44.908271+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0800a288c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (10, '000664b4-d96c-9ef8-64bd-ac88fd78aa7e', '2027-01-10 10:42:44.929592+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0900c188c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (11, '000664b4-d96d-4f1a-9b06-be58fd78aa7e', '2027-01-10 10:42:44.986994+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0a00ee88c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (12, '000664b4-d96d-8b34-cdba-3fdefd78aa7e', '2027-01-10 10:42:44.989877+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0b00fd88c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (13, '000664b4-d96d-922b-29bc-49e0fd78aa7e', '2027-01-10 10:42:44.992034+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0c00ff88c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (14, '000664b4-d96d-a548-05dc-5c04fd78aa7e', '2027-01-10 10:42:45.001557+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0d008489c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (15, '000664b4-d96d-cf0b-ceae-483bfd78aa7e', '2027-01-10 10:42:45.007273+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0e008f89c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (16, '000664b4-d96d-eb29-3f86-d4eafd78aa7e', '2027-01-10 10:42:45.019677+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b0f009689c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (17, '000664b4-d96e-0657-d37b-0167fd78aa7e', '2027-01-10 10:42:45.026331+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b10009d89c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (18, '000664b4-d96e-9ced-0f9f-5fc3fd78aa7e', '2027-01-10 10:42:45.060742+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1100c389c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (19, '000664b4-d96e-a7f9-6842-e0c8fd78aa7e', '2027-01-10 10:42:45.066969+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1200c689c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (20, '000664b4-d96e-bfdc-baf1-6dd8fd78aa7e', '2027-01-10 10:42:45.076569+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1300cc89c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (21, '000664b4-d96e-ebea-0a39-5c5afd78aa7e', '2027-01-10 10:42:45.086362+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1400d889c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (22, '000664b4-d96f-3421-a17e-c7defd78aa7e', '2027-01-10 10:42:45.101086+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1500ea89c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (23, '000664b4-d96f-45fd-033e-8376fd78aa7e', '2027-01-10 10:42:45.106312+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1600ef89c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (24, '000664b4-d96f-8bc6-0622-9100fd78aa7e', '2027-01-10 10:42:45.157108+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1700808ac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (25, '000664b4-d970-3b60-8e2b-dc6ffd78aa7e', '2027-01-10 10:42:45.169576+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1800ad8ac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (26, '000664b4-d970-5bd5-9985-f5d6fd78aa7e', '2027-01-10 10:42:45.17855+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1900b68ac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (27, '000664b4-d970-814d-af35-6dc7fd78aa7e', '2027-01-10 10:42:45.184001+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1a00bf8ac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (28, '000664b4-d970-abcd-8538-c453fd78aa7e', '2027-01-10 10:42:45.194931+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1b00ca8ac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (29, '000664b4-d970-d06e-1f36-91eafd78aa7e', '2027-01-10 10:42:45.205766+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1c00d48ac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (30, '000664b4-d970-ec00-9bdf-74f2fd78aa7e', '2027-01-10 10:42:45.215048+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1d00db8ac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (31, '000664b4-d971-232a-c6cf-9789fd78aa7e', '2027-01-10 10:42:45.22664+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1e00e98ac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (32, '000664b4-d971-9fdf-2535-0c47fd78aa7e', '2027-01-10 10:42:45.262679+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b1f00898bc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (33, '000664b4-d972-0169-f427-8a8dfd78aa7e', '2027-01-10 10:42:45.289158+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2000a28bc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (34, '000664b4-d972-8ffd-b321-de9dfd78aa7e', '2027-01-10 10:42:45.320289+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2100c68bc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (35, '000664b4-d973-157a-1143-51d8fd78aa7e', '2027-01-10 10:42:45.356279+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2200e88bc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (36, '000664b4-d973-2baf-0c66-8295fd78aa7e', '2027-01-10 10:42:45.359367+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2300ee8bc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (37, '000664b4-d973-4dcf-5dcc-e17efd78aa7e', '2027-01-10 10:42:45.368258+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2400f78bc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (38, '000664b4-d973-876c-fa88-f4defd78aa7e', '2027-01-10 10:42:45.384351+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2500858cc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (39, '000664b4-d973-b106-199c-0c14fd78aa7e', '2027-01-10 10:42:45.397851+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2600908cc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (40, '000664b4-d974-2b02-1468-fd4dfd78aa7e', '2027-01-10 10:42:45.426329+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2700af8cc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (41, '000664b4-d974-ccb6-9236-294bfd78aa7e', '2027-01-10 10:42:45.468255+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2800d98cc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (42, '000664b4-d975-0437-a740-9f91fd78aa7e', '2027-01-10 10:42:45.481199+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2900e78cc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (43, '000664b4-d975-20f1-3e65-f503fd78aa7e', '2027-01-10 10:42:45.492483+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2a00ee8cc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (44, '000664b4-d975-4d0d-02d4-a9cafd78aa7e', '2027-01-10 10:42:45.502548+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2b00fa8cc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (45, '000664b4-d975-b43d-b8c6-ac3bfd78aa7e', '2027-01-10 10:42:45.53069+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2c00948dc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (46, '000664b4-d976-52a8-74d8-b57dfd78aa7e', '2027-01-10 10:42:45.567214+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2d00bd8dc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (47, '000664b4-d976-9e52-946d-7c65fd78aa7e', '2027-01-10 10:42:45.587084+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2e00d08dc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (48, '000664b4-d976-fc30-4217-4728fd78aa7e', '2027-01-10 10:42:45.612862+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b2f00e88dc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (49, '000664b4-d977-e757-31ba-993afd78aa7e', '2027-01-10 10:42:45.687222+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3000a48ec6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (50, '000664b4-d978-7db0-f0ac-f508fd78aa7e', '2027-01-10 10:42:45.708911+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3100cb8ec6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (51, '000664b4-d979-6b99-5a6c-257cfd78aa7e', '2027-01-10 10:42:45.773103+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3200888fc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (52, '000664b4-d979-ab4a-7449-4daafd78aa7e', '2027-01-10 10:42:45.792374+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3300988fc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (53, '000664b4-d979-ef89-3fac-18e9fd78aa7e', '2027-01-10 10:42:45.804295+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3400a98fc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (54, '000664b4-d97a-4a72-9f8e-dc58fd78aa7e', '2027-01-10 10:42:45.82853+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3500c18fc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (55, '000664b4-d97a-ba38-2388-12a9fd78aa7e', '2027-01-10 10:42:45.853953+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3600dd8fc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (56, '000664b4-d97a-e822-a67d-4115fd78aa7e', '2027-01-10 10:42:45.871733+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3700e98fc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (57, '000664b4-d97b-1ec6-452c-9c95fd78aa7e', '2027-01-10 10:42:45.879962+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3800f78fc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (58, '000664b4-d97b-390a-2a96-4997fd78aa7e', '2027-01-10 10:42:45.886448+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3900fe8fc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (59, '000664b4-d97b-4dc9-70dc-20c1fd78aa7e', '2027-01-10 10:42:45.891782+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3a008390c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (60, '000664b4-d97b-787d-e61a-a694fd78aa7e', '2027-01-10 10:42:45.90265+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3b008e90c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (61, '000664b4-d97b-8bc5-777f-2561fd78aa7e', '2027-01-10 10:42:45.907512+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3c009390c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (62, '000664b4-d97b-a1f8-419d-c302fd78aa7e', '2027-01-10 10:42:45.91356+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3d009990c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (63, '000664b4-d97b-bb81-3858-a92bfd78aa7e', '2027-01-10 10:42:45.91981+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3e009f90c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (64, '000664b4-d97b-d3dd-8912-fd7cfd78aa7e', '2027-01-10 10:42:45.926277+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b3f00a590c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (65, '000664b4-d97c-3f89-8f7d-4dd8fd78aa7e', '2027-01-10 10:42:45.955562+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4000c190c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (66, '000664b4-d97c-663a-2d7b-2706fd78aa7e', '2027-01-10 10:42:45.963539+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4100cb90c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (67, '000664b4-d97c-9a68-cdb7-c5a4fd78aa7e', '2027-01-10 10:42:45.979959+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4200d890c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (68, '000664b4-d97c-dbdc-3303-a66cfd78aa7e', '2027-01-10 10:42:45.995346+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4300e990c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (69, '000664b4-d97d-4e9c-2d85-fc57fd78aa7e', '2027-01-10 10:42:46.02301+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4400fd90c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (70, '000664b4-d97d-f37e-f0ef-1a5dfd78aa7e', '2027-01-10 10:42:46.065376+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4500b091c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (71, '000664b4-d97e-0352-4aa9-db1bfd78aa7e', '2027-01-10 10:42:46.069184+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4600b591c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (72, '000664b4-d97e-23c0-77c5-afbdfd78aa7e', '2027-01-10 10:42:46.080253+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4700bd91c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (73, '000664b4-d97e-3c26-fdfe-1df9fd78aa7e', '2027-01-10 10:42:46.084927+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4800c391c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (74, '000664b4-d97e-5dec-75e1-47dffd78aa7e', '2027-01-10 10:42:46.098361+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4900ca91c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (75, '000664b4-d97e-7da6-cb8b-5570fd78aa7e', '2027-01-10 10:42:46.100539+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4a00d491c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (76, '000664b4-d97e-82a4-4e58-0be2fd78aa7e', '2027-01-10 10:42:46.102313+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4b00d591c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (77, '000664b4-d97e-92a2-8a02-2f04fd78aa7e', '2027-01-10 10:42:46.106672+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4c00d991c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (78, '000664b4-d97e-a4b1-0c2c-23ccfd78aa7e', '2027-01-10 10:42:46.110639+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4d00de91c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (79, '000664b4-d97e-b08e-8283-eef7fd78aa7e', '2027-01-10 10:42:46.113567+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4e00e191c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (80, '000664b4-d97e-c130-4cf1-1b0afd78aa7e', '2027-01-10 10:42:46.117918+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b4f00e591c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (81, '000664b4-d97e-c7bf-a35e-14f8fd78aa7e', '2027-01-10 10:42:46.120538+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5000e791c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (82, '000664b4-d97e-d7e7-915b-46d9fd78aa7e', '2027-01-10 10:42:46.124743+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5100eb91c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (83, '000664b4-d97f-47b2-c378-a355fd78aa7e', '2027-01-10 10:42:46.152908+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b52008892c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (84, '000664b4-d97f-5a63-ef03-e55bfd78aa7e', '2027-01-10 10:42:46.162456+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b53008c92c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (85, '000664b4-d97f-782f-34a4-5af5fd78aa7e', '2027-01-10 10:42:46.164652+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b54009492c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (86, '000664b4-d97f-8571-c5d8-68fbfd78aa7e', '2027-01-10 10:42:46.168558+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b55009792c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (87, '000664b4-d97f-a903-8d8b-2874fd78aa7e', '2027-01-10 10:42:46.179247+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5600a092c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (88, '000664b4-d97f-b8f0-acc6-876cfd78aa7e', '2027-01-10 10:42:46.18447+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5700a592c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (89, '000664b4-d97f-cbc7-93ad-f395fd78aa7e', '2027-01-10 10:42:46.186884+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5800a992c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (90, '000664b4-d97f-d441-26c2-ef35fd78aa7e', '2027-01-10 10:42:46.188169+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5900ac92c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (91, '000664b4-d97f-e34b-6751-ed3dfd78aa7e', '2027-01-10 10:42:46.192021+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5a00af92c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (92, '000664b4-d980-11cc-e66b-99aefd78aa7e', '2027-01-10 10:42:46.205674+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5b00bb92c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (93, '000664b4-d980-5c54-78b2-3e12fd78aa7e', '2027-01-10 10:42:46.229936+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5c00ce92c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (94, '000664b4-d980-9794-0250-9666fd78aa7e', '2027-01-10 10:42:46.251418+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5d00de92c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (95, '000664b4-d981-1184-7755-cd00fd78aa7e', '2027-01-10 10:42:46.270557+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5e00fd92c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (96, '000664b4-d981-a10f-1d11-2878fd78aa7e', '2027-01-10 10:42:46.307692+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b5f00a293c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (97, '000664b4-d981-c800-aa02-f3d6fd78aa7e', '2027-01-10 10:42:46.317678+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6000ab93c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (98, '000664b4-d982-29aa-851e-5bcefd78aa7e', '2027-01-10 10:42:46.344317+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6100c493c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (99, '000664b4-d982-4193-247d-e8fdfd78aa7e', '2027-01-10 10:42:46.351354+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6200cb93c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (100, '000664b4-d982-6649-cdc0-5069fd78aa7e', '2027-01-10 10:42:46.357637+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6300d493c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (101, '000664b4-d982-95d4-3f77-91defd78aa7e', '2027-01-10 10:42:46.372914+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6400e093c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (102, '000664b4-d982-bff8-9398-9633fd78aa7e', '2027-01-10 10:42:46.379665+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6500eb93c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (103, '000664b4-d982-f43c-e67b-81e6fd78aa7e', '2027-01-10 10:42:46.394385+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6600f893c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (104, '000664b4-d983-3aa6-f281-4b21fd78aa7e', '2027-01-10 10:42:46.412246+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b67008a94c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (105, '000664b4-d983-6a44-e76d-7e71fd78aa7e', '2027-01-10 10:42:46.423281+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b68009794c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (106, '000664b4-d983-b7a8-c21d-5587fd78aa7e', '2027-01-10 10:42:46.443962+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6900aa94c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (107, '000664b4-d983-f48e-8df2-d910fd78aa7e', '2027-01-10 10:42:46.460249+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6a00ba94c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (108, '000664b4-d984-4f43-9cd7-ec06fd78aa7e', '2027-01-10 10:42:46.48485+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6b00d194c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (109, '000664b4-d984-b8ca-8999-31b5fd78aa7e', '2027-01-10 10:42:46.50911+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6c00ec94c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (110, '000664b4-d984-dc1e-0146-58a1fd78aa7e', '2027-01-10 10:42:46.51837+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6d00f594c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (111, '000664b4-d984-f0fc-32c3-1c27fd78aa7e', '2027-01-10 10:42:46.523373+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6e00fb94c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (112, '000664b4-d985-2e36-2d52-d634fd78aa7e', '2027-01-10 10:42:46.540245+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b6f008a95c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (113, '000664b4-d985-8fda-4d61-45befd78aa7e', '2027-01-10 10:42:46.563894+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7000a395c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (114, '000664b4-d985-df95-aa9c-fba6fd78aa7e', '2027-01-10 10:42:46.585191+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7100b895c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (115, '000664b4-d986-218a-434f-10bbfd78aa7e', '2027-01-10 10:42:46.601288+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7200c995c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (116, '000664b4-d986-554f-c854-e971fd78aa7e', '2027-01-10 10:42:46.614594+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7300d695c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (117, '000664b4-d986-ac94-2638-ca8afd78aa7e', '2027-01-10 10:42:46.640252+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7400ec95c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (118, '000664b4-d987-2d20-26c5-a7b4fd78aa7e', '2027-01-10 10:42:46.669776+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b75008d96c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (119, '000664b4-d987-be34-b5ec-f7b3fd78aa7e', '2027-01-10 10:42:46.706917+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7600b296c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (121, '000664b4-d989-7ecd-f994-2876fd78aa7e', '2027-01-10 10:42:46.824949+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7800a597c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (131, '000664b4-d99b-edc9-e82d-47e8fd78aa7e', '2027-01-10 10:42:48.031759+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b820100dda0c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (120, '000664b4-d988-7fea-a0af-efc7fd78aa7e', '2027-01-10 10:42:46.756633+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7700e496c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (122, '000664b4-d98b-e6f0-820e-6dfdfd78aa7e', '2027-01-10 10:42:46.980264+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7900c398c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (123, '000664b4-d98b-eff7-23a4-131ffd78aa7e', '2027-01-10 10:42:46.981713+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7a00c598c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (124, '000664b4-d98b-f99e-0aae-e4adfd78aa7e', '2027-01-10 10:42:46.984435+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7b00c898c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (125, '000664b4-d98c-134b-5d8e-28b3fd78aa7e', '2027-01-10 10:42:46.990809+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7c00ce98c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (126, '000664b4-d98c-1d9a-cbc8-f048fd78aa7e', '2027-01-10 10:42:46.996262+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7d00d198c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (127, '000664b4-d98c-7941-8327-459afd78aa7e', '2027-01-10 10:42:47.016946+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7e00e898c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (128, '000664b4-d98c-b6c5-b233-ce45fd78aa7e', '2027-01-10 10:42:47.033051+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b7f00f898c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (129, '000664b4-d98c-bde7-af4d-f7fdfd78aa7e', '2027-01-10 10:42:47.035466+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b800100fa98c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (130, '000664b4-d98d-0342-8381-5865fd78aa7e', '2027-01-10 10:42:47.055619+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b8101008c99c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (135, '000664b4-d9bc-9ac3-33a7-dccdfd78aa7e', '2027-01-10 10:42:50.171282+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b8a0100bbb1c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (137, '000664b4-d9c4-3663-1422-d209fd78aa7e', '2027-01-10 10:42:50.670046+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b8e0100adb5c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (138, '000664b4-d9d8-1690-46db-f125fd78aa7e', '2027-01-10 10:42:51.973748+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b8f0100c4bfc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (162, '000664b4-da58-d551-2a9c-07f7fd78aa7e', '2027-01-10 10:43:00.411347+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bbc0100b981c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (164, '000664b4-da5c-4d12-fc53-8b3ffd78aa7e', '2027-01-10 10:43:00.641223+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bc001009c83c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (165, '000664b4-da5e-7e91-01bb-fad5fd78aa7e', '2027-01-10 10:43:00.781049+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bc30100ac84c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (166, '000664b4-da5f-fad6-9e08-c5acfd78aa7e', '2027-01-10 10:43:00.881323+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bc401008d85c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (167, '000664b4-da61-aa98-a4f7-b6eafd78aa7e', '2027-01-10 10:43:00.990387+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bc70100fc85c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (132, '000664b4-d9b2-6c87-0313-66e4fd78aa7e', '2027-01-10 10:42:49.504083+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b8301009facc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (133, '000664b4-d9b6-e41e-2af6-2d67fd78aa7e', '2027-01-10 10:42:49.796814+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b860100c4aec6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (134, '000664b4-d9b9-8c45-c1c3-1855fd78aa7e', '2027-01-10 10:42:49.972013+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b870100f2afc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (136, '000664b4-d9c0-4d30-21e7-f7affd78aa7e', '2027-01-10 10:42:50.416239+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b8b0100adb3c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (139, '000664b4-d9d8-9cdb-3a5a-8be2fd78aa7e', '2027-01-10 10:42:52.006802+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b910100e6bfc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (140, '000664b4-d9f0-74e3-1f1a-5015fd78aa7e', '2027-01-10 10:42:53.572332+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b92010081ccc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (141, '000664b4-d9f0-d89c-ef51-01eafd78aa7e', '2027-01-10 10:42:53.596312+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b9401009accc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (142, '000664b4-d9f1-d58a-e1a6-bdfcfd78aa7e', '2027-01-10 10:42:53.66196+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b950100dbccc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (145, '000664b4-da42-6c0d-29aa-1d21fd78aa7e', '2027-01-10 10:42:58.944083+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b9b0100fcf5c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (146, '000664b4-da43-5994-f835-7313fd78aa7e', '2027-01-10 10:42:59.003902+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b9c0100b9f6c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (153, '000664b4-da4d-4389-576f-c5a0fd78aa7e', '2027-01-10 10:42:59.651744+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bab0100c3fbc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (155, '000664b4-da4f-4f80-2b2e-3bacfd78aa7e', '2027-01-10 10:42:59.790129+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633baf0100c9fcc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (161, '000664b4-da57-f96a-66e3-88eafd78aa7e', '2027-01-10 10:43:00.355238+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bbb01008181c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (180, '000664b4-da91-f209-f188-0e7bfd78aa7e', '2027-01-10 10:43:04.152699+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bd40100d89ec7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (181, '000664b4-da92-4f38-73fa-28b7fd78aa7e', '2027-01-10 10:43:04.176566+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bd50100f09ec7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (182, '000664b4-da92-f761-ce1d-bd5afd78aa7e', '2027-01-10 10:43:04.219691+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bd601009b9fc7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (183, '000664b4-da93-11e6-2ed2-284cfd78aa7e', '2027-01-10 10:43:04.228782+00', true, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bd60100a29fc7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (143, '000664b4-da3e-f02a-ddfd-a4fffd78aa7e', '2027-01-10 10:42:58.715775+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b97010098f4c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (144, '000664b4-da40-2de6-28a6-6fb8fd78aa7e', '2027-01-10 10:42:58.794098+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b980100e9f4c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (149, '000664b4-da48-a522-dae3-b80efd78aa7e', '2027-01-10 10:42:59.348984+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633ba3010094f9c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (159, '000664b4-da55-345d-e522-daeefd78aa7e', '2027-01-10 10:43:00.172285+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bb70100cbffc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (160, '000664b4-da56-cda2-cdaf-db48fd78aa7e', '2027-01-10 10:43:00.277575+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bb80100b480c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (163, '000664b4-da5a-a64a-97c5-0f1cfd78aa7e', '2027-01-10 10:43:00.529246+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bbf0100b082c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (168, '000664b4-da75-ec1f-15bd-22e1fd78aa7e', '2027-01-10 10:43:02.316752+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bc80100ac90c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (169, '000664b4-da76-22f8-97ea-411ffd78aa7e', '2027-01-10 10:43:02.330333+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bc90100ba90c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (170, '000664b4-da76-303e-b76f-e431fd78aa7e', '2027-01-10 10:43:02.336434+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bca0100bd90c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (171, '000664b4-da76-40e5-7b14-e0d2fd78aa7e', '2027-01-10 10:43:02.340231+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bcb0100c190c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (172, '000664b4-da76-5184-4b7a-3e74fd78aa7e', '2027-01-10 10:43:02.344226+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bcc0100c590c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (173, '000664b4-da76-957d-5828-da12fd78aa7e', '2027-01-10 10:43:02.362793+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bcd0100d790c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (174, '000664b4-da77-0137-a814-a5defd78aa7e', '2027-01-10 10:43:02.387716+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bce0100f290c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (175, '000664b4-da77-0c1a-650a-f195fd78aa7e', '2027-01-10 10:43:02.3923+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bcf0100f590c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (176, '000664b4-da77-20d3-ed31-0994fd78aa7e', '2027-01-10 10:43:02.396302+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bd00100fb90c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (177, '000664b4-da77-2973-0d9c-b165fd78aa7e', '2027-01-10 10:43:02.397435+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bd10100fd90c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (147, '000664b4-da45-8e4d-4a7c-b647fd78aa7e', '2027-01-10 10:42:59.146653+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633b9f0100caf7c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (148, '000664b4-da47-1993-0ea7-e452fd78aa7e', '2027-01-10 10:42:59.248548+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633ba00100aff8c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (150, '000664b4-da49-bd8a-5228-aeaafd78aa7e', '2027-01-10 10:42:59.420783+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633ba40100dcf9c6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (151, '000664b4-da4b-3f87-37e9-4fa5fd78aa7e', '2027-01-10 10:42:59.52247+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633ba70100bffac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (152, '000664b4-da4b-e442-1967-0feafd78aa7e', '2027-01-10 10:42:59.562066+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633ba80100e9fac6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (154, '000664b4-da4d-d90f-4407-fedffd78aa7e', '2027-01-10 10:42:59.691443+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bac0100e9fbc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (156, '000664b4-da50-2e09-3ac5-d497fd78aa7e', '2027-01-10 10:42:59.844259+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bb0010082fdc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (157, '000664b4-da51-8226-cbc0-754afd78aa7e', '2027-01-10 10:42:59.933744+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bb30100d9fdc6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (158, '000664b4-da52-c668-eef0-3b81fd78aa7e', '2027-01-10 10:43:00.012863+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bb40100acfec6f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (178, '000664b4-da77-4611-b997-4d88fd78aa7e', '2027-01-10 10:43:02.40569+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bd201008491c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (179, '000664b4-da77-92ee-894e-c3c9fd78aa7e', '2027-01-10 10:43:02.426303+00', false, '\x01a28575f71165944801300f7578394d9cc401cff08a87c6b2633bd301009891c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (184, '000664b4-da9b-d075-16b1-dc168afdf43c', '2027-01-10 10:43:04.807292+00', false, '\x01a28575f71165944801300f7578394d9cc402cff08a87c6b2633bd60100a29fc7f9af34e6bf6fb4ce2be02c0000dfa3c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (185, '000664b4-da9d-4631-4b0d-09c08afdf43c', '2027-01-10 10:43:04.895317+00', false, '\x01a28575f71165944801300f7578394d9cc402cff08a87c6b2633bd60100a29fc7f9af34e6bf6fb4ce2be02c0100bfa4c7f9af34');
INSERT INTO starling.progress OVERRIDING SYSTEM VALUE VALUES (186, '000664b4-daf1-5d95-4495-5e438afdf43c', '2027-01-10 10:43:10.406177+00', true, '\x01a28575f71165944801300f7578394d9cc402cff08a87c6b2633bd60100a29fc7f9af34e6bf6fb4ce2be02c0100c6cfc7f9af34');
INSERT INTO starling.reads VALUES ('bob', 'kept:short', '35u6sxnssv48r-6', '2027-01-10 10:42:44.711+00', 5760256239165662011, 3);
INSERT INTO starling.reads VALUES ('bob', 'kept:long', '35u6sxnssv48r-f', '2027-01-10 10:42:44.991+00', 5760256239165662011, 12);
INSERT INTO starling.reads VALUES ('bob', 'kept:thread', '35u6sxnssv48r-3d', '2027-01-10 10:42:46.979+00', 5760256239165662011, 121);
INSERT INTO starling.reads VALUES ('amy@club:chess', 'club:chess', '05e2c5415883355e164221a658d7', '2024-03-04 09:31:00+00', -9223372036854775808, 1217079724);
INSERT INTO starling.removals VALUES ('\x9c6b896ab2e15f6aa5311d10220fd72be28d68967f58c2ccf03aab0437009a6f', '2027-01-10 10:42:46.853957+00');
INSERT INTO starling.removals VALUES ('\xb73c9f5013346779cba06e159b856cc34d6ee31c2cfd22f652ba33656bdc90cf', '2027-01-10 10:42:46.968898+00');
INSERT INTO starling.report_reasons VALUES ('amy@club:chess', 'club:chess', '35u6sxnssv48r-4v', 0, 'report-jp7vyrikjix6o2oz745akk4aub', 'It''s spam 🐦', '2027-01-10 10:43:04.19+00', true);
INSERT INTO starling.reports VALUES ('report-jp7vyrikjix6o2oz745akk4aub', 'club:chess', '35u6sxnssv48r-4v', 0, '2027-01-10 10:43:04.176+00', 'message', 'tom', '', '', '{"files":[{"id":"mhnnnyspjo3xjietncf6ns53zr","name":"spam.png","size":24,"type":"image/png"}],"text":"spam"}', 176, 1, '2027-01-10 10:43:04.19+00', '2027-04-10 10:43:04.19+00', true, '', NULL, NULL);
INSERT INTO starling.retention VALUES ('2027-01-11 10:42:44.514+00', '[{"hash": "09bb50673e083f862e4b699fb449d489", "rules": [{"keep": 3153600000000000000, "channels": ["room:*"]}, {"keep": 7200000000000000000, "channels": ["club:*"]}, {"keep": 3153600000000000000, "channels": ["kept:*"]}]}]', '09bb50673e083f862e4b699fb449d489', 0, false, true);
INSERT INTO starling.room_data VALUES ('room:1', '{"title":"Launch 🐦"}');
INSERT INTO starling.room_data VALUES ('club:chess', '{"title":"Chess 🐦"}');
INSERT INTO starling.search_blocks VALUES ('room:1', '2027-01-10 10:43:02.316+00', 5760256239165662011, 200, '\x994100ad2fa2801024000091425640d0110030f2603b0080840c8110080712d0a04ac068a910882820de8c1902ce0014094014380702f907823096a00c', '\x0000c801391bd5dc29ab022aee4d3fb4454a4dc260df266552ef7189347f333e7f8052a2e8b0a78236aecf47bd0883be472cc2f907c73a5dc87898d2f3930d00c901120966b650b9df7c8aa18c6e5bc95daece39520400ca013f040742085f340966b624b39541e86d4a4dc25bf1fe6e07f0718934887d38ac7beeaecf47be3231be472cc73a5dce3952d39327e7886ee88a72f01085f071a63500ce013615c7551bd5dc29ab022aee4d3fb44560df2663a0596552ef6ed88e7f333e7f8052a2e8b0a78236bd0883c2f907c87898d2f393e290040300cf01120966b650b9df7c8aa18c6e5bc95daece39520600d0013c040742085f340966b615c75524b39541e86d5bf1fe63a0596e07f06ed88e887d38ac7beebe3231ce3952d39327e29004e7886ee88a72f01085f071a6');
INSERT INTO starling.search_state VALUES ('version 5, ["room:*"] true', '2027-01-10 10:43:06.5+00', NULL, '8307-10-01 19:33:20+00', -9223372036854775808, 9223372036854775807, true);
INSERT INTO starling.thread_reads VALUES ('ida@room:1', 'room:1', '35u6sxnssv48r-4l', '35u6sxnssv48r-4m', '2027-01-10 10:43:02.329+00', 5760256239165662011, 201);
SELECT pg_catalog.setval('starling.membership_counts_id_seq', 1, false);
SELECT pg_catalog.setval('starling.outbox_id_seq', 3, true);
SELECT pg_catalog.setval('starling.progress_n_seq', 186, true);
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
