package retry

import (
	"errors"
	"net/http"
	"strconv"
	"time"
)

// After returns how long a response's Retry-After header asks to wait, up to limit. It returns 0 if the header is
// missing or invalid. A date counts from the response's Date, because the server's clock may differ from ours.
func After(header http.Header, limit time.Duration) time.Duration {
	value := header.Get("Retry-After")
	if seconds, err := strconv.ParseInt(value, 10, 32); err == nil || errors.Is(err, strconv.ErrRange) {
		return min(max(time.Duration(seconds)*time.Second, 0), limit)
	}
	at, err := http.ParseTime(value)
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return min(max(at.Sub(now), 0), limit)
}
