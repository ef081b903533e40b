package postgres

import "encoding/json"

// roleColumns is the tenth migration. hidden and caught_up are copied from messages, so that
// no statement compares two clocks.
const roleColumns = `
	ALTER TABLE starling.memberships
		ADD IF NOT EXISTS role text COLLATE "C" NOT NULL DEFAULT 'member',
		ADD IF NOT EXISTS data json,
		ADD IF NOT EXISTS muted boolean NOT NULL DEFAULT false,
		ADD IF NOT EXISTS hidden timestamptz(3),
		ADD IF NOT EXISTS caught_up timestamptz(3);
	ALTER TABLE starling.membership_changes ADD IF NOT EXISTS private boolean NOT NULL DEFAULT false;
	COMMENT ON TABLE starling.memberships IS 'Members of channels. Change it only with the functions';
	COMMENT ON COLUMN starling.memberships.hidden IS 'The inbox leaves the channel out until it has a later message';
	COMMENT ON COLUMN starling.memberships.caught_up IS 'Messages up to this time do not count as unread';`

// MemberFields are what a backend sets in a membership. Nil leaves a field as it is.
type MemberFields struct {
	Role *string `json:"role"`
	// Data is "null" to remove the data.
	Data  json.RawMessage `json:"data"`
	Muted *bool           `json:"muted"`
	// CaughtUp lets a new member start without unread messages.
	CaughtUp bool `json:"caughtUp"`
	// HidePast is for [DB.AddWithoutPast] and [DB.ShowPast]. The other methods ignore it.
	HidePast *bool `json:"hidePast"`
}

// newestTime selects the time of the newest message in the channel of a membership s.
const newestTime = `(SELECT m.at FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel])
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number DESC LIMIT 1)`

// isHidden is the condition that a membership s is hidden. A deleted message ends that, too, or a
// room that has returned would vanish again. So does a reply that mentions the member directly.
// Each of the three has an index, so other replies cost nothing.
const isHidden = `(s.hidden IS NOT NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND ` + newestMain + ` LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > s.hidden AND m.about IS NULL AND m.payload IS NULL
		ORDER BY m.channel, m.at, m.boot, m.number - 0 LIMIT 1
	) IS NULL AND (
		SELECT true FROM starling.mentions named
		WHERE named.channel = ANY (ARRAY[s.channel]) AND named.member = s.member AND named.at > s.hidden
			AND named.is_direct AND named.about <> ''
		ORDER BY named.channel, named.member, named.at LIMIT 1
	) IS NULL)`

// These are the parts that [setMemberFunction] and [updateMemberFunction] share.
const (
	// checkFields begins a function. It takes data as text, json or jsonb, without overloads, so that
	// GRANT needs only the function's name. It refuses other types before it converts them, because a
	// cast could run the caller's code with the owner's rights.
	checkFields = ` RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
	SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $function$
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
		END IF;`
	// lockMember waits for a transaction that changes or removes the membership, and reads the result.
	lockMember = `
			SELECT s.role, s.data::text, s.muted INTO was FROM starling.memberships s
			WHERE s.channel = $1 COLLATE "C" AND s.member = $2 COLLATE "C" FOR NO KEY UPDATE;`
	// keepOmitted gives omitted fields their stored values.
	keepOmitted = `
		new_role := coalesce(new_role, was.role);
		new_data := CASE WHEN json_typeof(new_data::json) = 'null' THEN NULL ELSE coalesce(new_data, was.data) END;
		muted := coalesce(muted, was.muted);`
	// logRole ends a condition under which the caller has decided on the role: see [membershipLog].
	logRole = ` AND $3 IS NOT NULL THEN
			INSERT INTO starling.membership_log (channel, member, kind) VALUES ($1, $2, 'role');
		END IF;`
	// noteUpdate tells the gateways. A new role can take permissions away, so it counts as a removal.
	noteUpdate = `
			INSERT INTO starling.membership_changes (added, private, id, channel, member)
			VALUES (new_role = was.role, new_role = was.role, starling.next_change(), $1, $2);`
)

const setMemberFunction = `
	CREATE OR REPLACE FUNCTION starling.set_member(
		channel text, member text, role text DEFAULT NULL, data anycompatible DEFAULT NULL::text,
		muted boolean DEFAULT NULL, caught_up boolean DEFAULT NULL
	)` + checkFields + `
		FOR attempt IN 1..100 LOOP -- another transaction may remove the member between these statements
			is_new := starling.add_member($1, $2);` + lockMember + `
			EXIT WHEN FOUND;
		END LOOP;` + keepOmitted + `
		IF NOT is_new` + logRole + `
		caught_up := is_new AND caught_up IS true;
		IF (new_role, new_data, muted) IS NOT DISTINCT FROM (was.role, was.data, was.muted) AND NOT caught_up THEN
			RETURN is_new;
		END IF;
		UPDATE starling.memberships s SET role = new_role, data = new_data::json, muted = $5,
			caught_up = CASE WHEN $6 THEN ` + newestTime + ` ELSE s.caught_up END
		WHERE s.channel = $1 COLLATE "C" AND s.member = $2 COLLATE "C";
		IF NOT is_new THEN` + noteUpdate + `
		END IF;
		RETURN true;
	END $function$;`

// updateMemberFunction never adds a member, and returns NULL if there is no membership. It compares
// if_role while the row is locked: a caller's own WHERE would see the role from before a concurrent
// change, and locking rows needs a right that backends don't have.
const updateMemberFunction = `
	CREATE OR REPLACE FUNCTION starling.update_member(
		channel text, member text, role text DEFAULT NULL, data anycompatible DEFAULT NULL::text,
		muted boolean DEFAULT NULL, if_role text DEFAULT NULL
	)` + checkFields + `
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);` + lockMember + `
		IF NOT FOUND THEN
			RETURN NULL;
		END IF;` + keepOmitted + `
		IF (was.role <> if_role COLLATE "C") IS NOT true` + logRole + `
		IF was.role <> if_role COLLATE "C"
			OR (new_role, new_data, muted) IS NOT DISTINCT FROM (was.role, was.data, was.muted)
		THEN
			RETURN false;
		END IF;
		UPDATE starling.memberships s SET role = new_role, data = new_data::json, muted = $5
		WHERE s.channel = $1 COLLATE "C" AND s.member = $2 COLLATE "C";` + noteUpdate + `
		RETURN true;
	END $function$;`
