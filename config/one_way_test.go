package config

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestUpdateOneWayChangesOnlyTheDelays(t *testing.T) {
	const builtIn = `    one_way:
      us-east: { eu-west: 35ms, ap-south: 93ms }
      eu-west: { ap-south: 60ms }
`
	const ms = time.Millisecond
	measured := map[string]map[string]time.Duration{"eu": {"sa": 90 * ms, "us": 40 * ms}, "sa": {"us": 60 * ms}}
	const all = "      eu: { sa: 90ms, us: 40ms }\n      sa: { us: 60ms }\n"
	require.Contains(t, slo, builtIn)

	for name, c := range map[string]struct{ before, after string }{
		"comments and other pairs": {`    one_way:   # from our provider
      # Virginia
      us: { eu: 35ms, ap: 93ms }  # by cable

      eu:
        us: 36ms # the way back
`, `    one_way:   # from our provider
      # Virginia
      us: { ap: 93ms, eu: 40ms }  # by cable

      eu: { sa: 90ms, us: 40ms }
        # us: the way back
      sa: { us: 60ms }
`},
		"one line": {"    one_way: { eu: { us: 1ms } }\n", "    one_way:\n" + all},
		"braces":   {"    one_way: {\n      eu: { us: 1ms }\n    }\n", "    one_way:\n" + all},
		"empty":    {"    one_way:\n", "    one_way:\n" + all},
	} {
		for _, lineEnd := range []string{"\n", "\r\n"} {
			file := func(oneWay string) string {
				return strings.ReplaceAll(strings.Replace(slo, builtIn, oneWay, 1), "\n", lineEnd)
			}
			got, err := UpdateOneWay("slo.yaml", []byte("\ufeff"+file(c.before)), measured)
			require.NoError(t, err, name)
			require.Equal(t, file(c.after), string(got), name)

			again, err := UpdateOneWay("slo.yaml", got, measured)
			require.NoError(t, err, name)
			require.Equal(t, string(got), string(again), name)
		}
	}

	got, err := UpdateOneWay("slo.yaml", []byte(strings.Replace(slo, builtIn, "", 1)), measured)
	require.NoError(t, err)
	require.Contains(t, string(got), "    one_way:\n"+all+"    default_one_way: 200ms\n")

	inline := strings.NewReplacer(builtIn, "", "default_one_way: 200ms", "{ default_one_way: 200ms }").Replace(slo)
	_, err = UpdateOneWay("slo.yaml", []byte(inline), measured)
	require.ErrorContains(t, err, "cannot update one_way")
}
