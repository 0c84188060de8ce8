package retry

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAfterReadsSecondsAndDates(t *testing.T) {
	const date = "Sun, 06 Nov 1994 08:49:00 GMT"
	for _, c := range []struct {
		value, date string
		want        time.Duration
	}{
		{"", date, 0},
		{"soon", date, 0},
		{"-5", date, 0},
		{"120", date, 2 * time.Minute},
		{"10000000000", date, time.Hour},
		{"99999999999999999999", date, time.Hour},
		{"Sun, 06 Nov 1994 08:49:37 GMT", date, 37 * time.Second},
		{"Sunday, 06-Nov-94 08:49:37 GMT", date, 37 * time.Second},
		{"Sun Nov  6 08:49:37 1994", date, 37 * time.Second},
		{"Sun, 06 Nov 1994 08:48:00 GMT", date, 0},
		{"Sun, 06 Nov 1994 08:49:37 GMT", "", 0},
		{"Fri, 31 Dec 9999 23:59:59 GMT", "", time.Hour},
	} {
		require.Equal(t, c.want, After(http.Header{"Retry-After": {c.value}, "Date": {c.date}}, time.Hour), "%+v", c)
	}
}
