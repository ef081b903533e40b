package postgres

// publishFunction is the starling.publish that all other overloads call. Its checks are those of
// the hub, with the same messages. It checks names with the collation "C", because some collations
// of arguments refuse regular expressions. It repeats the INSERT if the primary key is taken: after
// a move to another server, the numbers of transactions and rows begin again.
const publishFunction = `
	CREATE OR REPLACE FUNCTION starling.publish(
		channel text, type text, payload text, sender text, info text, about text DEFAULT NULL
	) RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $function$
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
	END $function$;`

// publishRoutines returns the overloads of starling.publish. Those that convert payload or info to
// JSON have the rights of their caller, because that can call functions that belong to the caller.
//
//nolint:dupword // types repeat
func publishRoutines() []routine {
	const first = "publish(text, text, text, text)"
	return []routine{
		{signature: first, sql: `
		CREATE OR REPLACE FUNCTION starling.publish(channel text, type text, payload text, sender text DEFAULT NULL)
		RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
		AS 'BEGIN RETURN starling.publish($1, $2, $3, $4, NULL::text, NULL); END';`},
		{signature: "publish(text, text, text, text, text, text)", grantsOf: first, sql: publishFunction},
		{signature: "publish(text, text, anyelement, text)", grantsOf: first, sql: `
		CREATE OR REPLACE FUNCTION starling.publish(channel text, type text, payload anyelement, sender text DEFAULT NULL)
		RETURNS text LANGUAGE sql AS 'SELECT starling.publish($1, $2, to_json($3)::text, $4)';`},
		{signature: "publish(text, text, anyelement, text, text, text)", grantsOf: first, sql: `
		CREATE OR REPLACE FUNCTION starling.publish(
			channel text, type text, payload anyelement, sender text, info text, about text DEFAULT NULL
		) RETURNS text LANGUAGE sql AS 'SELECT starling.publish($1, $2, to_json($3)::text, $4, $5, $6)';`},
		{signature: "publish(text, text, anycompatible, text, anyelement, text)", grantsOf: first, sql: `
		CREATE OR REPLACE FUNCTION starling.publish(
			channel text, type text, payload anycompatible, sender text, info anyelement, about text DEFAULT NULL
		) RETURNS text LANGUAGE sql AS 'SELECT starling.publish($1, $2, $3, $4, to_json($5)::text, $6)';`},
	}
}
