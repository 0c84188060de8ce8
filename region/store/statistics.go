package store

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
)

// A database keeps samples of each column's values for its query planner. They survive an erasure, and CockroachDB
// replicates them to all regions. So the columns with content must not be sampled. PostgreSQL has a setting for each
// column. CockroachDB has one for each table, which migrations turn off, and one for the cluster.

// contentColumns lists the columns that hold what users have written, by table.
var contentColumns = map[string][]string{
	"conversations": {"name", "sealed"},
	"events":        {"text", "raw", "data", "members", "mentions", "sealed"},
	"records":       {"item"},
}

// stopSampling returns the statements that keep PostgreSQL from sampling the content of a table. They apply to
// relation, which is the table or one of its partitions. New partitions don't inherit the setting.
func stopSampling(table, relation string) (statements string) {
	for _, column := range contentColumns[table] {
		statements += fmt.Sprintf("ALTER TABLE %s ALTER COLUMN %s SET STATISTICS 0;", relation, column)
	}
	return statements
}

// removeSamples keeps PostgreSQL from sampling content, and deletes the samples that it has. It isn't a migration,
// because nodes of earlier versions may add partitions at any time. It locks only tables that need a change.
func removeSamples(ctx context.Context, conn *pgx.Conn) error {
	for _, table := range slices.Sorted(maps.Keys(contentColumns)) {
		isSampled := false
		err := conn.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_partition_tree($1::text::regclass)
			JOIN pg_catalog.pg_attribute ON attrelid = relid
			WHERE attname = ANY ($2) AND attstattarget IS DISTINCT FROM 0)`,
			table, contentColumns[table]).Scan(&isSampled)
		if err == nil && isSampled {
			_, err = conn.Exec(ctx, withLockTimeout(stopSampling(table, table)))
		}
		if err != nil {
			return fmt.Errorf("store: turn off statistics for the content of %s: %w", table, err)
		}

		if err := deleteSamples(ctx, conn, table); err != nil {
			return fmt.Errorf("store: delete the statistics for the content of %s: %w", table, err)
		}
	}
	return nil
}

// deleteSamples deletes PostgreSQL's samples of a table's content. Without superuser rights, the only way is to set a
// column to the type that it has, which rewrites nothing. A view on the column prevents that: see CheckStatistics.
// So does a long query, such as a backup's, because all regions' writes would queue behind the wait for its lock.
func deleteSamples(ctx context.Context, conn *pgx.Conn, table string) error {
	columns, err := columnsWithSamples(ctx, conn, table)
	if err != nil {
		return err
	}

	for _, c := range columns {
		change := fmt.Sprintf("ALTER TABLE %s ALTER COLUMN %s TYPE %s", table, c.Name, c.Type)
		_, err := conn.Exec(ctx, withLockTimeout(change))
		if isBlocked(err) {
			return nil
		}
		if err != nil && !hasCode(err, featureNotSupported) {
			return err
		}
	}
	return nil
}

// column is a column of a table, with its SQL type.
type column struct{ Name, Type string }

// columnsWithSamples returns the content columns of a table for which PostgreSQL has statistics, in any partition.
func columnsWithSamples(ctx context.Context, conn *pgx.Conn, table string) ([]column, error) {
	rows, err := conn.Query(ctx, `SELECT DISTINCT attname::text, format_type(atttypid, atttypmod)
		FROM pg_partition_tree($1::text::regclass) JOIN pg_catalog.pg_attribute ON attrelid = relid
		WHERE attname = ANY ($2) AND (attrelid, attname) IN (
			SELECT to_regclass(format('%I.%I', schemaname, tablename)), attname FROM pg_catalog.pg_stats
			WHERE attname = ANY ($2) AND schemaname = ANY (current_schemas(false)))
		ORDER BY 1`, table, contentColumns[table])
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowToStructByPos[column])
}

// CheckStatistics returns a warning for each table whose content is in the database's statistics, or can get there.
// On CockroachDB, it also warns of tables whose statistics are missing or empty, and will stay so.
func CheckStatistics(ctx context.Context, url string) (warnings []string, err error) {
	conn, err := connect(ctx, url)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()

	kind, err := serverOf(ctx, conn)
	if err != nil {
		return nil, err
	}

	for _, table := range slices.Sorted(maps.Keys(contentColumns)) {
		if kind == cockroach {
			found, err := readSampling(ctx, conn, table)
			if err != nil {
				return nil, err
			}
			warnings = append(warnings, found.warnings(table)...)
			continue
		}

		columns, err := columnsWithSamples(ctx, conn, table)
		if err != nil {
			return nil, err
		}
		for _, c := range columns {
			warnings = append(warnings, fmt.Sprintf("PostgreSQL's statistics have samples of %s.%s, which survive an "+
				"erasure. Run parley store migrate while no backup or other long query runs. If views use this "+
				"column, drop them first", table, c.Name))
		}
	}

	return warnings, nil
}

// sampling describes CockroachDB's statistics for a table. Only their histograms contain values.
type sampling struct {
	isAutomatic      bool // the table doesn't opt out of automatic statistics
	areHistogramsOff bool // for the cluster; false if the user may not read the setting
	hasSamples       bool // of content
	isEmpty          bool // there are no statistics, or the latest counted no rows

	version string // as version() returns it
}

func readSampling(ctx context.Context, conn *pgx.Conn, table string) (s sampling, err error) {
	err = conn.QueryRow(ctx, `SELECT version(),
		create_statement NOT LIKE '%sql_stats_automatic_collection_enabled = false%'
		FROM [SHOW CREATE TABLE `+table+"]").Scan(&s.version, &s.isAutomatic)
	if err != nil {
		return s, err
	}

	areHistogramsOn := true
	err = conn.QueryRow(ctx, "SHOW CLUSTER SETTING sql.stats.histogram_collection.enabled").Scan(&areHistogramsOn)
	if err != nil && !hasCode(err, insufficientPrivilege) {
		return s, err
	}
	s.areHistogramsOff = !areHistogramsOn

	err = conn.QueryRow(ctx, "SELECT coalesce((SELECT row_count FROM [SHOW STATISTICS FOR TABLE "+table+
		"] ORDER BY created DESC LIMIT 1), 0) = 0").Scan(&s.isEmpty)
	if err != nil {
		return s, err
	}

	err = conn.QueryRow(ctx, "SELECT count(*) > 0 FROM [SHOW STATISTICS FOR TABLE "+table+`]
		WHERE histogram_id IS NOT NULL AND row_count > null_count AND column_names && $1::text[]`,
		contentColumns[table]).Scan(&s.hasSamples)
	return s, err
}

func (s sampling) warnings(table string) (warnings []string) {
	if s.isAutomatic && !s.areHistogramsOff {
		warnings = append(warnings, fmt.Sprintf("CockroachDB may copy content from table %[1]s to its statistics, "+
			"which reach all regions and survive an erasure. Turn off histograms and grant VIEWCLUSTERSETTING to "+
			"this user, or run: ALTER TABLE %[1]s SET (sql_stats_automatic_collection_enabled = false);", table))
	}

	if s.hasSamples {
		unlock := ""
		if isAtLeast(s.version, 25, 4) { // earlier versions lack the setting, and it is off by default from v26.1
			unlock = "SET allow_unsafe_internals = on; "
		}
		warnings = append(warnings, fmt.Sprintf("CockroachDB's statistics have content from table %[1]s, which "+
			"reaches all regions and survives an erasure. Have an administrator run this, and then restart the "+
			`CockroachDB nodes: %[2]sDELETE FROM system.table_statistics WHERE "statisticID" IN `+
			"(SELECT histogram_id FROM [SHOW STATISTICS FOR TABLE %[1]s]);", table, unlock))
	}

	if s.isEmpty && !s.isAutomatic {
		warnings = append(warnings, fmt.Sprintf("CockroachDB's statistics for table %[1]s are missing or empty, and "+
			"it won't refresh them, so queries may slow down as the table grows. Turn on automatic statistics "+
			"without histograms, or run this regularly once the table has rows: "+
			"CREATE STATISTICS parley ON region FROM %[1]s;", table))
	}

	return warnings
}
