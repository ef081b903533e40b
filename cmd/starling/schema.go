package main

import (
	"fmt"
	"regexp"

	"github.com/spf13/cobra"

	"github.com/starling-realtime/starling/gateway/store/postgres"
)

func newSchema() *cobra.Command {
	var name string
	cmd := &cobra.Command{
		Use:   "schema",
		Short: "Print the SQL that creates or updates the tables and functions",
		Long: "Print the SQL that creates the tables and functions in PostgreSQL, or updates them to this release.\n" +
			"It is for test databases, migration tools, and tables that the gateways' role does not own. An update\n" +
			"keeps all grants, and extends those of the gateways to new tables and functions.",
		Example: `  starling schema | psql -v ON_ERROR_STOP=1 "$URL"`,
		Args:    usage(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !regexp.MustCompile(`^[a-z_][a-z0-9_]{0,62}$`).MatchString(name) {
				return usageError{
					fmt.Errorf("--schema is %q, must be 1 to 63 of a-z, 0-9 and _, and not start with a digit", name),
				}
			}
			_, err := fmt.Fprint(cmd.OutOrStdout(), postgres.Script(name))
			return err
		},
	}
	cmd.Flags().StringVar(&name, "schema", "starling", "name of the schema, as in storage.postgres.schema")
	return cmd
}
