package postgres

import (
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// Script returns one statement that creates a schema with everything in it, or updates it to this
// release's format as [DB.Prepare] does. It adds no rows: the first cluster that uses the tables
// adopts them. name must match ^[a-z_][a-z0-9_]*$.
func Script(name string) string {
	schema := pgx.Identifier{name}.Sanitize()
	var indexRows, steps []string
	for _, i := range indexes() {
		indexRows = append(indexRows,
			fmt.Sprintf("('%s', '%s', %s)", i.name, i.table, literal(i.definition)))
	}
	for n, migration := range migrations() {
		if migration != "" {
			steps = append(steps, runIf(fmt.Sprintf("was <= %d", n), migration))
		}
	}
	sql := strings.NewReplacer(
		"{format}", fmt.Sprint(len(migrations())),
		"{name}", "'"+name+"'",
		"{lock}", lockMigrations,
		"{guess}", strings.ReplaceAll(guessVersionSQL, "$1", "'"+name+"'"),
		"{create}", literal(fmt.Sprintf(createSchema, schema)),
		"{checks}", tableChecks(name),
		"{locks}", tableLocks(schema),
		"{private}", privateRoutines(),
		"{routines}", literal(routinesSQL(func(string) bool { return false })),
		"{migrations}", strings.Join(steps, "\n"),
		"{comment}", strings.TrimSpace(migrationsSQL(int64(len(migrations())))),
		"{indexes}", strings.Join(indexRows, ",\n"),
	).Replace(script)
	return inSchema(schema, sql)
}

// script runs as the tables' owner, so that new objects don't belong to an administrator.
//
// The roles of gateways are recognized by their rights on the table progress. They can write to all
// tables, so the new functions allow them nothing that they could not do anyway.
//
// An index is only built while its table is small, because that blocks writes in a transaction.
const script = `DO $all$
DECLARE
	caller CONSTANT text := current_setting('role');
	patience CONSTANT text := current_setting('lock_timeout');
	was bigint := 0; holder name; foreign_tables text; old_tables oid[]; new_routines jsonb; item record; who text;
BEGIN
	EXECUTE $sql${lock}$sql$;
	SELECT pg_get_userbyid(relowner) INTO holder FROM pg_class
	WHERE relname = 'format' AND relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = {name});
	IF holder IS NOT NULL THEN
		was := coalesce((SELECT version FROM starling.format), ({guess}));
	END IF;
	IF holder <> current_user AND pg_has_role(holder, 'MEMBER') THEN
		PERFORM set_config('role', holder, true);
	END IF;

	IF was < {format} THEN
		IF holder <> current_user THEN
			RAISE insufficient_privilege USING MESSAGE = format('only the role %I can update the tables', holder);
		END IF;
		{checks}
		IF foreign_tables <> '' THEN
			RAISE duplicate_table USING MESSAGE = format('the schema already has a table that Starling needs, but has '
				|| 'not created (%s): choose another schema, or move that table', foreign_tables);
		END IF;
		IF holder IS NULL THEN
			EXECUTE {create};
		END IF;
		{locks}
		old_tables := ARRAY(SELECT oid FROM pg_class WHERE relnamespace = {name}::regnamespace);
		SELECT jsonb_object_agg(signature, model) INTO new_routines FROM (VALUES
			{private}
		) private(signature, model) WHERE to_regprocedure(signature) IS NULL;
		EXECUTE {routines};
		{migrations}
		{comment}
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
		LOOP
			FOR item IN
				SELECT CASE relkind WHEN 'S' THEN 'ALL ON SEQUENCE ' ELSE 'SELECT, INSERT, UPDATE, DELETE ON ' END
					|| oid::regclass AS rights
				FROM pg_class WHERE relnamespace = {name}::regnamespace AND relkind IN ('r', 'S') AND oid <> ALL (old_tables)
				UNION ALL SELECT 'EXECUTE ON FUNCTION ' || jsonb_object_keys(new_routines)
			LOOP
				EXECUTE format('GRANT %s TO %s', item.rights, who);
			END LOOP;
		END LOOP;
	END IF;

	FOR item IN SELECT label, 'starling.' || relation AS relation, definition, indisvalid FROM (VALUES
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
	END LOOP;
	PERFORM set_config('role', caller, true), set_config('lock_timeout', patience, true);
END $all$;
`

func literal(sql string) string { return "$sql$" + sql + "$sql$" }

func runIf(condition, sql string) string {
	return fmt.Sprintf("IF %s THEN EXECUTE %s; END IF;", condition, literal(sql))
}

// tableChecks returns the statement that does the work of [conn.checkTables].
func tableChecks(name string) string {
	var tables, columns []string
	for n, migration := range migrations() {
		t, c := optionalColumns(migration)
		if len(t) == 0 {
			continue
		}
		ifPending := func(list []string) string {
			return fmt.Sprintf("CASE WHEN was <= %d THEN '{%s}'::text[] END", n, strings.Join(list, ","))
		}
		tables, columns = append(tables, ifPending(t)), append(columns, ifPending(c))
	}
	query := strings.NewReplacer(
		"$1", "'"+name+"'", "$2::text[]", strings.Join(tables, "\n|| "), "$3::text[]", strings.Join(columns, "\n|| "),
	).Replace(foreignTablesSQL)
	return "foreign_tables := (" + query + ");"
}

// tableLocks returns the statements that run [locksSQL] for the format that the tables have.
func tableLocks(schema string) string {
	var steps []string
	known := int64(len(migrations()))
	for first, last := int64(1), int64(1); last < known; last++ {
		sql := locksSQL(schema, last)
		if last+1 < known && sql == locksSQL(schema, last+1) {
			continue
		}
		if sql != "" {
			steps = append(steps, runIf(fmt.Sprintf("was BETWEEN %d AND %d", first, last), sql))
		}
		first = last + 1
	}
	return strings.Join(steps, "\n")
}

// privateRoutines returns a row for each routine that is not public, with its [routine.grantsOf].
func privateRoutines() string {
	var rows []string
	for _, r := range routines() {
		model := "NULL"
		if r.grantsOf != "" {
			model = "'starling." + r.grantsOf + "'"
		}
		if !r.isPublic {
			rows = append(rows, fmt.Sprintf("('starling.%s', %s)", r.signature, model))
		}
	}
	return strings.Join(rows, ",\n")
}
