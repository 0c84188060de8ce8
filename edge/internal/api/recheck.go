package api

import (
	"errors"
	"net/http"
	"time"
)

// recheckInterval is how often a long response asks whether its recipient may still have it.
const recheckInterval = time.Second

var errAccessEnded = errors.New("the recipient has lost access")

// StopWhen returns a response whose writes fail once hasLostAccess reports true. It is for downloads that can last much
// longer than the check that has admitted them.
func StopWhen(w http.ResponseWriter, hasLostAccess func() bool) http.ResponseWriter {
	return &recheckedResponse{ResponseWriter: w, hasLostAccess: hasLostAccess, checkedAt: time.Now()}
}

// recheckedResponse is the result of StopWhen.
type recheckedResponse struct {
	http.ResponseWriter

	hasLostAccess func() bool
	checkedAt     time.Time // when the recipient last had access
}

// Write implements http.ResponseWriter.
func (w *recheckedResponse) Write(p []byte) (int, error) {
	if time.Since(w.checkedAt) >= recheckInterval {
		if w.hasLostAccess() {
			return 0, errAccessEnded
		}
		w.checkedAt = time.Now()
	}
	return w.ResponseWriter.Write(p)
}

// Unwrap returns the response for http.ResponseController.
func (w *recheckedResponse) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// stopWhenRevoked is StopWhen for the token of a request.
func stopWhenRevoked(w http.ResponseWriter, r *http.Request) http.ResponseWriter {
	return StopWhen(w, func() bool { return callOf(r).isRevoked(r.Context()) })
}
