package postgres

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"
)

// Script returns one statement that creates a schema with everything in it, or updates it to this
// release's format as [DB.Prepare] does. It adds no rows: the first cluster that uses the tables
// adopts them. name must match ^[a-z_][a-z0-9_]*$.
func Script(name string) string {
	// New objects must not belong to an administrator.
	const becomeOwner = `IF holder <> current_user AND pg_has_role(holder, 'MEMBER') THEN
		PERFORM set_config('role', holder, true);
	END IF;`
	return inSchema(pgx.Identifier{name}.Sanitize(), updateSQL(name, becomeOwner, indexesOfSmallTables()))
}

// updater brings a schema to this release's format: see [updateSQL].
//
// An app may have a table with a name that a migration uses, such as its own "memberships". The
// migration would adopt it, and gateways would delete its rows.
//
// Backends queue behind a request for an exclusive lock. So it first waits for everything that
// could hold the tables for long, and blocks nobody meanwhile: for autovacuum, and for up to a
// second for other transactions.
//
// The comment on the table format repeats its row, which is missing from a dump without rows.
//
// The roles of gateways are recognized by their rights on the table progress. They can write to all
// tables, so the new functions allow them nothing that they could not do anyway. The owner of our
// functions gets the same rights, in case another role, such as a superuser, runs the update.
const updater = `DO $all$
DECLARE
	caller CONSTANT text := current_setting('role');
	patience CONSTANT text := current_setting('lock_timeout');
	was bigint := 0; holder name; foreign_tables text; altered regclass[]; users text[];
	old_tables oid[]; new_routines jsonb; item record; who text;
BEGIN
	EXECUTE $sql${lock}$sql$;
	SELECT pg_get_userbyid(relowner) INTO holder FROM pg_class
	WHERE relname = 'format' AND relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = {name});
	IF holder IS NOT NULL THEN
		was := coalesce((SELECT version FROM starling.format), ({guess}));
	END IF;
	{before}

	SELECT string_agg(DISTINCT label, ', ') INTO foreign_tables FROM (VALUES
		{columns}
	) own(label, columns) JOIN pg_class c ON relname = label JOIN pg_namespace n ON n.oid = relnamespace
	WHERE nspname = {name} AND NOT columns::name[] <@ ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid);
	IF foreign_tables IS NOT NULL THEN
		RAISE duplicate_table USING MESSAGE = format('schema "%s" already has a table that Starling needs, but has '
			|| 'not created (%s): choose another storage.postgres.schema, or move that table', {name}, foreign_tables);
	END IF;

	IF was < {format} THEN
		IF holder IS NULL THEN
			EXECUTE {create};
		ELSIF NOT pg_has_role(holder, 'USAGE') THEN
			RAISE insufficient_privilege USING MESSAGE = format('schema "%s" has format %s, but this release needs {format}, '
				|| 'and cannot update the tables of role "%s": run the SQL of %s as that role', {name}, was, holder, {command});
		END IF;
		old_tables := ARRAY(SELECT oid FROM pg_class
			WHERE relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = {name}));

		altered := ARRAY(SELECT oid FROM (VALUES {alters}) a(migration, place, label)
			JOIN pg_class ON relname = label AND oid = ANY (old_tables)
			WHERE migration > was GROUP BY oid ORDER BY min(ARRAY[migration, place]));
		IF altered <> '{}' THEN
			EXECUTE format('LOCK %s IN SHARE UPDATE EXCLUSIVE MODE', array_to_string(altered, ', '));
			users := ARRAY(SELECT virtualtransaction FROM pg_locks WHERE relation = ANY (altered) AND granted
				AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
				AND pid IS DISTINCT FROM pg_backend_pid());
			FOR attempt IN 0..50 LOOP
				EXIT WHEN NOT EXISTS (SELECT FROM pg_locks WHERE virtualtransaction = ANY (users));
				IF attempt = 50 THEN
					RAISE lock_not_available USING MESSAGE = 'cannot add columns to the tables '
						|| array_to_string(altered, ' and ');
				END IF;
				PERFORM pg_sleep(0.02);
			END LOOP;
			SET LOCAL lock_timeout = '400ms';
			EXECUTE 'LOCK ' || array_to_string(altered, ', ');
		END IF;

		SELECT jsonb_object_agg(signature, model) INTO new_routines FROM (VALUES
			{private}
		) private(signature, model) WHERE to_regprocedure(signature) IS NULL;
		EXECUTE {routines};
		{migrations}
		COMMENT ON TABLE starling.format IS 'Format {format}';
		UPDATE starling.format SET version = {format};

		FOR item IN SELECT key AS signature, value AS model FROM jsonb_each_text(new_routines) LOOP
			EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC', item.signature);
			FOR who IN SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
				FROM pg_proc, aclexplode(proacl)
				WHERE oid = to_regprocedure(item.model) AND NOT jsonb_exists(new_routines, item.model)
			LOOP
				EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO %s', item.signature, who);
			END LOOP;
		END LOOP;
		FOR who IN SELECT grantee::regrole::text FROM pg_class, aclexplode(relacl)
			WHERE holder IS NOT NULL AND oid = 'starling.progress'::regclass AND grantee NOT IN (0, relowner)
				AND privilege_type IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
			GROUP BY grantee HAVING count(DISTINCT privilege_type) = 4
			UNION SELECT proowner::regrole::text FROM pg_proc
			WHERE pronamespace = (SELECT oid FROM pg_namespace WHERE nspname = {name}) AND prosecdef
				AND proname IN ('add_member', 'publish') AND pg_get_userbyid(proowner) <> current_user
		LOOP
			FOR item IN
				SELECT CASE relkind WHEN 'S' THEN 'ALL ON SEQUENCE ' ELSE 'SELECT, INSERT, UPDATE, DELETE ON ' END
					|| oid::regclass AS rights
				FROM pg_class WHERE relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = {name})
					AND relkind IN ('r', 'S') AND oid <> ALL (old_tables)
				UNION ALL SELECT 'EXECUTE ON FUNCTION ' || jsonb_object_keys(new_routines)
			LOOP
				EXECUTE format('GRANT %s TO %s', item.rights, who);
			END LOOP;
		END LOOP;
	END IF;

	{after}
	PERFORM set_config('role', caller, true), set_config('lock_timeout', patience, true);
END $all$;
`

// guessVersionSQL returns how many migrations the tables show. It lists a column of each of the
// first seven. Later ones leave a comment.
const guessVersionSQL = `SELECT greatest(count(*),
			max(substring(obj_description(c.oid, 'pg_class') FROM '^Format ([0-9]{1,9})$')::bigint))
		FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
		JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = '%s'
		AND relname || '.' || attname IN ('format.version', 'owner.namespace', 'messages.about', 'memberships.member',
			'notices.member', 'keys.hash', 'retention.due')`

// updateSQL returns the [updater] for a schema, which has yet to be inserted with [inSchema].
// before and after are PL/pgSQL that runs around the update. They can use the variables was, the
// earlier format, and holder, the tables' owner or NULL for a new schema.
func updateSQL(name, before, after string) string {
	var steps, alters, private, definitions []string
	for n, m := range migrations() {
		if m.sql != "" {
			steps = append(steps, fmt.Sprintf("IF was <= %d THEN EXECUTE %s; END IF;", n, literal(m.sql)))
		}
		for place, table := range m.alters {
			alters = append(alters, fmt.Sprintf("(%d, %d, '%s')", n+1, place, table))
		}
	}
	for _, r := range routines() {
		definitions = append(definitions, r.sql)
		model := "NULL"
		if r.grantsOf != "" {
			model = "'starling." + r.grantsOf + "'"
		}
		if !r.isPublic {
			private = append(private, fmt.Sprintf("('starling.%s', %s)", r.signature, model))
		}
	}
	command := "starling schema"
	if name != defaultSchema {
		command += " --schema " + name
	}
	return strings.NewReplacer(
		"{format}", fmt.Sprint(len(migrations())),
		"{name}", "'"+name+"'",
		"{command}", "'`"+command+"`'",
		"{lock}", lockMigrations,
		"{guess}", fmt.Sprintf(guessVersionSQL, name),
		"{before}", before,
		"{columns}", optionalColumns(),
		"{create}", literal(fmt.Sprintf(createSchema, pgx.Identifier{name}.Sanitize())),
		"{alters}", strings.Join(alters, ", "),
		"{private}", strings.Join(private, ",\n"),
		"{routines}", literal(strings.Join(definitions, "")),
		"{migrations}", strings.Join(steps, "\n"),
		"{after}", after,
	).Replace(updater)
}

func literal(sql string) string { return "$sql$" + sql + "$sql$" }

var (
	// optionalTable matches CREATE TABLE IF NOT EXISTS statements. column matches a column in one.
	optionalTable = regexp.MustCompile(`(?s)CREATE TABLE IF NOT EXISTS starling\.(\w+) (\(.*?\));`)
	column        = regexp.MustCompile(`[(,]\s*([a-z_]+) [a-z]`)
)

// optionalColumns returns a row with the name and the columns of each table that migrations only
// create if it is missing.
func optionalColumns() string {
	var rows []string
	for _, table := range optionalTable.FindAllStringSubmatch(allMigrations(), -1) {
		var columns []string
		for _, match := range column.FindAllStringSubmatch(table[2], -1) {
			columns = append(columns, match[1])
		}
		rows = append(rows, fmt.Sprintf("('%s', '{%s}')", table[1], strings.Join(columns, ",")))
	}
	return strings.Join(rows, ",\n")
}

// indexesOfNewTables is how a gateway ends an update. Other tables get theirs in the background.
func indexesOfNewTables() string {
	var steps []string
	for _, i := range indexes() {
		steps = append(steps, i.create("")+";")
	}
	return "IF holder IS NULL THEN " + strings.Join(steps, "\n") + " END IF;"
}

// indexesOfSmallTables is how [Script] ends. It only builds an index while its table is small,
// because that blocks writes in a transaction.
func indexesOfSmallTables() string {
	const loop = `FOR item IN SELECT label, 'starling.' || relation AS relation, definition, indisvalid FROM (VALUES
		{indexes}
	) wanted(label, relation, definition) LEFT JOIN pg_index ON indexrelid = to_regclass('starling.' || label)
	WHERE indisvalid IS NOT true AND was <= {format} AND coalesce(holder, current_user) = current_user
	LOOP
		IF item.indisvalid IS NULL AND pg_relation_size(item.relation) < 8000000 THEN
			EXECUTE format('CREATE INDEX %s ON %s %s', item.label, item.relation, item.definition);
		ELSE
			RAISE WARNING USING MESSAGE = format('the index %s is missing', item.label), HINT = format(
				'Unless gateways own the tables, run: DROP INDEX CONCURRENTLY IF EXISTS starling.%s; '
				|| 'CREATE INDEX CONCURRENTLY %1$s ON %s %s;', item.label, item.relation, item.definition);
		END IF;
	END LOOP;`
	var rows []string
	for _, i := range indexes() {
		rows = append(rows, fmt.Sprintf("('%s', '%s', %s)", i.name, i.table, literal(i.definition)))
	}
	return strings.NewReplacer("{indexes}", strings.Join(rows, ",\n"), "{format}", fmt.Sprint(len(migrations()))).
		Replace(loop)
}
