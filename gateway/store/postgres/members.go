package postgres

// The SQL functions with which backends change memberships: see [routines].

const checkNameFunction = `
	CREATE OR REPLACE FUNCTION starling.check_name(kind text, name text) RETURNS void
	LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $function$
	BEGIN
		IF coalesce(octet_length(name), 0) = 0 THEN
			RAISE invalid_parameter_value USING MESSAGE = kind || ' is empty';
		ELSIF octet_length(name) > 200 THEN
			RAISE invalid_parameter_value USING
				MESSAGE = format('%s has %s bytes, over the limit of 200', kind, octet_length(name));
		ELSIF name COLLATE "C" ~ E'[\\u0001-\\u001F\\u007F-\\u009F]' THEN
			RAISE invalid_parameter_value USING MESSAGE = kind || ' has a control character';
		END IF;
	END $function$;`

// nextChangeFunction returns the ID of a change, which begins with the number of its transaction:
// see [ChangeFeed].
const nextChangeFunction = `
	CREATE OR REPLACE FUNCTION starling.next_change() RETURNS uuid LANGUAGE sql AS $function$
		SELECT (lpad(to_hex(pg_current_xact_id()::text::bigint), 16, '0') || right(gen_random_uuid()::text, 17))::uuid
	$function$;`

// addMemberFunction limits a member to 5,000 rooms. Counting them for each new one would be
// quadratic. So from 100 rooms on, each addition leaves a row in membership_counts, and every
// eighth replaces the latest rows with their sum. Rows are never updated, so transactions do not
// wait for each other. The sum ignores removals, and can miss concurrent additions. So the rooms
// are counted again when it has doubled, or has come half the way to the limit: a count of 100 is
// trusted up to 200, and one of 4,000 up to 4,520.
//
// The lock is only taken near the limit: otherwise, transactions that add the same members in
// different orders would deadlock, and large imports would run out of locks. Without
// enable_seqscan, an import into a small table would keep a plan that reads all rows for each one.
const addMemberFunction = `
	CREATE OR REPLACE FUNCTION starling.add_member(channel text, member text) RETURNS boolean
	LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off
	SET enable_bitmapscan = off SET jit = off AS $function$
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
	END $function$;`

// removeMemberFunction waits, if it finds no row, for an addition over HTTP that is about to
// commit: see [DB.tryChange]. It then raises and catches an exception to free that lock at once.
// Otherwise, a bulk removal would run out of locks.
//
// With REPEATABLE READ, DELETE cannot see a row that is newer than the transaction. So the removal
// tries an INSERT, which raises a serialization failure if it meets such a row. In all other cases,
// the INSERT is rolled back, even if a user's foreign key or trigger has refused it.
const removeMemberFunction = `
	CREATE OR REPLACE FUNCTION starling.remove_member(channel text, member text) RETURNS boolean
	LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off AS $function$
	DECLARE
		existed boolean;
	BEGIN
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
		FOR attempt IN 1..2 LOOP
			DELETE FROM starling.memberships m WHERE m.channel = $1 COLLATE "C" AND m.member = $2 COLLATE "C";
			existed := FOUND;
			EXIT WHEN existed OR attempt = 2;
			BEGIN
				PERFORM pg_advisory_xact_lock_shared(` + membershipLock + `);
				IF current_setting('transaction_isolation') IN ('repeatable read', 'serializable') THEN
					INSERT INTO starling.memberships (channel, member) VALUES ($1, $2) ON CONFLICT DO NOTHING;
				END IF;
				RAISE no_data_found;
			EXCEPTION WHEN no_data_found OR integrity_constraint_violation OR raise_exception THEN
			END;
		END LOOP;
		INSERT INTO starling.membership_log (channel, member, kind) VALUES ($1, $2, 'remove');
		` + noteRemoval + membershipHash + ofArguments + `;
		INSERT INTO starling.membership_changes (added, id, channel, member)
		SELECT false, starling.next_change(), $1, $2 WHERE existed;
		RETURN existed;
	END $function$;`
