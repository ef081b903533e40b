package postgres

// aboutColumns is the third migration. It runs after [conn.lockTables].
//
// It moves all checks to the starling.publish with six arguments, and grants that to the roles that
// could publish before. The last two overloads convert payload and info to JSON as their caller.
//
//nolint:dupword // types repeat
const aboutColumns = `
	ALTER TABLE starling.messages ADD IF NOT EXISTS about text COLLATE "C";
	COMMENT ON COLUMN starling.messages.about IS 'Id of the message that this reaction or reply belongs to';
	ALTER TABLE starling.outbox ADD IF NOT EXISTS info json, ADD IF NOT EXISTS about text;
	CREATE OR REPLACE FUNCTION starling.publish(
		channel text, type text, payload text, sender text, info text, about text DEFAULT NULL
	) RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $function$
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
	END $function$;
	CREATE OR REPLACE FUNCTION starling.publish(channel text, type text, payload text, sender text DEFAULT NULL)
	RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
	AS 'BEGIN RETURN starling.publish($1, $2, $3, $4, NULL::text, NULL); END';
	CREATE OR REPLACE FUNCTION starling.publish(
		channel text, type text, payload anyelement, sender text, info text, about text DEFAULT NULL
	) RETURNS text LANGUAGE sql AS 'SELECT starling.publish($1, $2, to_json($3)::text, $4, $5, $6)';
	CREATE OR REPLACE FUNCTION starling.publish(
		channel text, type text, payload anycompatible, sender text, info anyelement, about text DEFAULT NULL
	) RETURNS text LANGUAGE sql AS 'SELECT starling.publish($1, $2, $3, $4, to_json($5)::text, $6)';
	DO $do$
	DECLARE
		added CONSTANT text := 'starling.publish(text, text, text, text, text, text),
			starling.publish(text, text, anyelement, text, text, text),
			starling.publish(text, text, anycompatible, text, anyelement, text)';
		publisher text;
	BEGIN
		EXECUTE 'REVOKE ALL ON FUNCTION ' || added || ' FROM PUBLIC';
		FOR publisher IN SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
			FROM pg_proc, aclexplode(proacl) WHERE oid = 'starling.publish(text, text, text, text)'::regprocedure
		LOOP
			EXECUTE 'GRANT EXECUTE ON FUNCTION ' || added || ' TO ' || publisher;
		END LOOP;
	END $do$;`

// aboutFormat is the format that [aboutColumns] leads to.
const aboutFormat = 3
