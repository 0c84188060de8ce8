package h2

import (
	"io"
	"net/http"
	"time"
)

// stream is the response to a request. It takes over the request's deadlines from net/http.
type stream struct {
	http.ResponseWriter
	controller *http.ResponseController // of ResponseWriter
	body       *body
	deadline   *deadline
}

// body is the body of a request.
type body struct {
	io.ReadCloser
	deadline *deadline
}

func newStream(w http.ResponseWriter, r *http.Request, c *connection, s *http.Server) *stream {
	controller := http.NewResponseController(w)
	return &stream{
		ResponseWriter: w,
		controller:     controller,
		body:           &body{r.Body, newDeadline(&c.in, s.ReadTimeout, controller.SetReadDeadline)},
		deadline:       newDeadline(&c.out, s.WriteTimeout, controller.SetWriteDeadline),
	}
}

// Read implements io.Reader.
func (b *body) Read(p []byte) (int, error) {
	return b.deadline.await(func() (int, error) { return b.ReadCloser.Read(p) })
}

// Write implements http.ResponseWriter. It buffers nothing, because net/http would send that after the handler has
// returned, when the stream is no longer counted and has no deadline.
func (s *stream) Write(p []byte) (written int, err error) {
	_ = s.body.Close() // frees what is unread, which HTTP/1.1 also discards now
	for {
		piece := p[written:min(written+frameBytes, len(p))]
		n, err := s.deadline.await(func() (int, error) { return s.send(piece) })
		written += n
		if err != nil || written == len(p) {
			return written, err
		}
	}
}

func (s *stream) send(piece []byte) (int, error) {
	n, err := s.ResponseWriter.Write(piece)
	if err == nil {
		err = s.controller.Flush()
	}
	return n, err
}

// SetReadDeadline is for http.ResponseController.
func (s *stream) SetReadDeadline(t time.Time) error {
	s.body.deadline.set(t)
	return nil
}

// SetWriteDeadline is for http.ResponseController.
func (s *stream) SetWriteDeadline(t time.Time) error {
	s.deadline.set(t)
	return nil
}

// Unwrap is for http.ResponseController.
func (s *stream) Unwrap() http.ResponseWriter { return s.ResponseWriter }

// end must be called before the handler returns. After that, setting a deadline in net/http panics.
func (s *stream) end() {
	s.body.deadline.close()
	s.deadline.close()
}
