package store

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// server is a type of database server.
type server struct {
	name       string
	migrations string // folder of its migrations
	region     string // SQL type of a region's name
}

var (
	postgres  = server{name: "PostgreSQL", migrations: "migrations/postgres", region: "text"}
	cockroach = server{name: "CockroachDB", migrations: "migrations/cockroach", region: "crdb_internal_region"}
)

// connect opens a single connection, for a command. Its application name differs from the nodes', so that they don't
// mistake a long migration for an abandoned transaction.
func connect(ctx context.Context, url string) (*pgx.Conn, error) {
	cfg, err := parse(url)
	if err != nil {
		return nil, err
	}
	cfg.ConnConfig.RuntimeParams["application_name"] += " maintenance"

	conn, err := pgx.ConnectConfig(ctx, cfg.ConnConfig)
	if err != nil {
		return nil, fmt.Errorf("store: %w", explainConnectionLimit(err))
	}
	return conn, nil
}

// serverOf returns the type of a server.
func serverOf(ctx context.Context, conn *pgx.Conn) (server, error) {
	version := ""
	if err := conn.QueryRow(ctx, "SELECT version()").Scan(&version); err != nil {
		return server{}, fmt.Errorf("store: %w", err)
	}
	if strings.HasPrefix(version, cockroach.name) {
		return cockroach, nil
	}
	return postgres, nil
}

// forceCustomPlans makes CockroachDB plan each execution of a prepared statement with its arguments. It could otherwise
// switch to a generic plan, which doesn't know the region, and which make test-cockroach doesn't check.
func forceCustomPlans(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout) // the pool connects without its caller's deadline
	defer cancel()
	kind, err := serverOf(ctx, conn)
	if err == nil && kind == cockroach {
		_, err = conn.Exec(ctx, "SET plan_cache_mode = force_custom_plan")
	}
	return err
}

// isAtLeast reports whether a version, such as "CockroachDB CCL v26.2.1 (...)", is known to be year.release or later.
func isAtLeast(version string, year, release int) bool {
	_, number, _ := strings.Cut(version, " v")
	var y, r int
	_, err := fmt.Sscanf(number, "%d.%d", &y, &r)
	return err == nil && (y > year || (y == year && r >= release))
}

//go:embed sql/*.sql sql/postgres/*.sql
var statements embed.FS

// queries returns the SQL statements by the names of their files. CockroachDB's have all hints but the rejected ones.
// sql/postgres has PostgreSQL's own statements, such as those whose joins it may plan badly without hints.
func (s server) queries(rejectedHints ...string) (map[string]string, error) {
	files, err := fs.Glob(statements, "sql/*.sql")
	if err != nil {
		return nil, err
	}
	if s == postgres {
		replacements, err := fs.Glob(statements, "sql/postgres/*.sql")
		if err != nil {
			return nil, err
		}
		files = append(files, replacements...)
	}

	all := map[string]string{"region_type": s.region}
	for _, file := range files {
		text, err := fs.ReadFile(statements, file)
		if err != nil {
			return nil, err
		}

		name := strings.TrimSuffix(path.Base(file), ".sql")
		all[name] = strings.ReplaceAll(string(text), "region_type", s.region)
		if s == cockroach {
			all[name] = applyHints(all[name], rejectedHints)
		} else {
			all[name] = hintComment.ReplaceAllString(all[name], "")
		}
	}
	return all, nil
}

// tables lists the tables that have a partition for each region.
var tables = []string{"conversations", "members", "events", "marks", "written", "older", "users", "records", "claims"}

// partitionsOf returns the regions that have partitions in a PostgreSQL database.
func partitionsOf(ctx context.Context, conn *pgx.Conn) ([]string, error) {
	rows, err := conn.Query(ctx, `SELECT substr(c.relname, length('events_') + 1) FROM pg_catalog.pg_inherits AS i
		JOIN pg_catalog.pg_class AS c ON c.oid = i.inhrelid WHERE i.inhparent = 'events'::regclass ORDER BY 1`)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// createPartitionSQL creates a partition (1) of a table (2) for a region (3), in the table's tablespace. Unlike CREATE
// TABLE ... PARTITION OF, it needs no lock that conflicts with reads, writes or pg_dump. The lock that it does need
// comes first, so that nodes take turns.
const createPartitionSQL = `
LOCK ONLY %[2]s IN SHARE UPDATE EXCLUSIVE MODE;
SELECT set_config('default_tablespace', spcname, true) FROM pg_catalog.pg_tablespace
WHERE oid = (SELECT reltablespace FROM pg_catalog.pg_class WHERE oid = '%[2]s'::regclass);
CREATE TABLE %[1]s (LIKE %[2]s INCLUDING ALL EXCLUDING INDEXES);
ALTER TABLE %[2]s ATTACH PARTITION %[1]s FOR VALUES IN ('%[3]s');`

// missingPartitionsSQL selects those of some tables (1) that have no partition for a region (2).
const missingPartitionsSQL = `SELECT name FROM unnest($1::text[]) AS name
WHERE to_regclass(quote_ident(name || '_' || $2::text)) IS NULL`

// requireRegion returns an error unless a CockroachDB database has a region. The error says how to add it.
func requireRegion(ctx context.Context, conn *pgx.Conn, region string) error {
	regions, err := regionsOf(ctx, conn)
	if err == nil && !slices.Contains(regions, region) {
		err = fmt.Errorf("store: the database is missing region %s. Have an administrator run: %s",
			region, alterDatabase(conn, "ADD REGION", region))
	}
	return err
}

// addRegion creates a region's missing partitions in PostgreSQL.
func addRegion(ctx context.Context, conn *pgx.Conn, region string) error {
	rows, _ := conn.Query(ctx, missingPartitionsSQL, tables, region) // CollectRows returns the error
	missing, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return fmt.Errorf("store: %w", err)
	}

	for _, table := range missing {
		partition := pgx.Identifier{table + "_" + region}.Sanitize()
		create := fmt.Sprintf(createPartitionSQL, partition, table, region) // a region's name cannot contain quotes
		_, err := conn.Exec(ctx, withLockTimeout(create+stopSampling(table, partition)))
		if hasCode(err, duplicateTable) {
			continue // another node has created it
		}
		if err != nil {
			return fmt.Errorf("store: create the partition for %s in %s: %w", region, table, err)
		}
	}

	return nil
}

// SQLSTATE codes.
const (
	featureNotSupported   = "0A000"
	readOnlyTransaction   = "25006"
	undefinedStatement    = "26000"
	deadlockDetected      = "40P01"
	insufficientPrivilege = "42501"
	tooManyConnections    = "53300"
	lockNotAvailable      = "55P03"
	undefinedColumn       = "42703"
	undefinedTable        = "42P01"
	duplicateStatement    = "42P05"
	duplicateTable        = "42P07"
)

// hasCode reports whether err is an error of the server with a SQLSTATE code.
func hasCode(err error, code string) bool {
	var pgErr *pgconn.PgError
	return errors.As(err, &pgErr) && pgErr.Code == code
}
