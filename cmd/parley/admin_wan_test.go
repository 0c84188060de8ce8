package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWanNamesTheFlagsThatItNeeds(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"--cut":                             "--from and --to",
		"--from a --reset":                  "--from and --to",
		"--from a --to b --kbit 0":          "--kbit: ",
		"--from a --to b --kbit NaN":        "--kbit: ",
		"--from a --to b --kbit 64 --cut":   "want exactly one of",
		"--isolate a --cut":                 "want exactly one of",
		"--isolate a --from b":              "without --from or --to",
		"--isolate=":                        "want a region",
		"--from a --to b --reset --one-way": "--one-way requires --cut",
	} {
		r := parley(t, append([]string{"admin", "wan", "--admin", "http://127.0.0.1:0"}, strings.Fields(args)...)...)
		require.Equal(t, exitUsage, r.Code, args)
		require.Contains(t, r.Errors, want, args)
	}
}
