package config

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRemoteDatabaseNeedsAnSSLMode(t *testing.T) {
	t.Setenv("PGSSLMODE", "")
	t.Setenv("PGHOST", "")
	for url, isAccepted := range map[string]bool{
		"postgres://parley@db.example.net/parley":                       false,
		"postgres://parley@db.example.net/parley?sslmode=":              false,
		"postgres://parley@127.0.0.1:5432,10.1.0.7:5432/parley":         false,
		"postgres://parley@localhost/parley?host=db.example.net":        false,
		"postgres://parley@[2001:db8::1]/parley":                        false,
		"postgres://parley@db.example.net/parley?sslmode=verify-full":   true,
		"postgresql://db:1,db2:2/parley?password=a#b@c&sslmode=disable": true,
		"postgres://parley:p%40ss@localhost/parley":                     true,
		"postgres://parley@127.1.0.1:15432/parley?pool_max_conns=4":     true,
		"postgres://parley@[::1]:5432/parley":                           true,
		"postgres:///parley?host=/run/postgresql":                       true,
	} {
		if err := CheckDatabaseURL(url); isAccepted {
			require.NoError(t, err, url)
		} else {
			require.ErrorContains(t, err, "add sslmode=verify-full", url)
		}
	}

	t.Setenv("PGHOST", "db.example.net")
	require.Error(t, CheckDatabaseURL("postgres:///parley"))
	t.Setenv("PGSSLMODE", "verify-full")
	require.NoError(t, CheckDatabaseURL("postgres:///parley"))
}

func TestPasswordThatWouldEndEarlyIsRefusedUnseen(t *testing.T) {
	for _, password := range []string{"p@canary", "p@ss/canary", "p@ss?canary", "1/canary", "1/a?canary", "1?canary", "1#canary", "%zcanary"} {
		err := CheckDatabaseURL("postgres://parley:" + password + "@localhost/parley?sslmode=disable")
		require.ErrorContains(t, err, "write @ as %40", password)
		require.NotContains(t, err.Error(), "canary")
	}
}
