package retry

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestALastingFailureIsOneWarning(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var out strings.Builder
		failures := NewFailureLog(slog.New(slog.NewTextHandler(&out, nil)), "cannot work")
		fail := func(text string, seconds int) {
			for range seconds {
				failures.Record(errors.New(text))
				Sleep(t.Context(), time.Second)
			}
		}
		fail("brief", 5)
		fail("the same, from another port", 20)
		failures.Record(nil)
		fail("refused", 30)
		fail("timeout", 570)
		failures.Record(nil)
		failures.Record(nil)
		fail("timeout", 61)

		var got []string
		for line := range strings.Lines(out.String()) {
			_, text, _ := strings.Cut(strings.TrimSpace(line), " level=")
			got = append(got, text)
		}
		require.Equal(t, []string{
			`INFO msg="cannot work" err=brief`,
			`INFO msg="cannot work" err=refused`,
			`INFO msg="cannot work" err=timeout`,
			`WARN msg="cannot work" err=timeout failing_for=1m0s`,
			`INFO msg="resolved: cannot work" after=10m0s`,
			`INFO msg="cannot work" err=timeout`,
			`WARN msg="cannot work" err=timeout failing_for=1m0s`,
		}, got)
	})
}
