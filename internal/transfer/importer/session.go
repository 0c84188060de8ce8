package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/regioncall"
)

// Session is an import in progress. One goroutine may use it, until the context that began it ends.
type Session struct {
	// OnWait is called when a step has to wait for an unavailable part of the service. It may be nil.
	OnWait func(reason error)

	steps   *io.PipeWriter
	answers *json.Decoder
	stop    func()
}

// Begin starts an import. open sends its request with a body of steps, and returns the body of the response. The caller
// must call End.
func Begin(
	ctx context.Context, open func(ctx context.Context, steps io.Reader) (io.ReadCloser, error),
) (*Session, error) {
	ctx, cancel := context.WithCancel(ctx)
	body, steps := io.Pipe()
	context.AfterFunc(ctx, func() { steps.CloseWithError(ctx.Err()) })

	timeout := time.AfterFunc(stepTimeout, cancel)
	defer timeout.Stop()

	answers, err := open(ctx, body)
	if err != nil {
		cancel()
		return nil, err
	}

	s := &Session{steps: steps, answers: json.NewDecoder(answers)}
	s.stop = func() {
		cancel()
		_ = answers.Close() // it has been read
	}

	if err := s.answers.Decode(&stepAnswer{}); err != nil {
		s.stop()
		return nil, err
	}
	return s, nil
}

// End ends the import, and gives the audit log its outcome, which is nil after a success.
func (s *Session) End(outcome error) {
	defer s.stop()
	text := ""
	if outcome != nil {
		text = outcome.Error()
	}
	_, _ = s.exchange(endStep, "", text) // otherwise the node records an interruption
	timeout := time.AfterFunc(stepTimeout, s.stop)
	defer timeout.Stop()
	_ = s.steps.Close()  // cannot fail
	_ = s.answers.More() // the response ends when the node has recorded the outcome
}

// exchange sends a step once.
func (s *Session) exchange(step, region string, req any) (json.RawMessage, error) {
	request, err := json.Marshal(req)
	if err != nil {
		return nil, err
	}

	timeout := time.AfterFunc(2*stepTimeout, s.stop)
	defer timeout.Stop()
	var answer stepAnswer
	if err = json.NewEncoder(s.steps).Encode(stepLine{step, region, request}); err == nil {
		err = s.answers.Decode(&answer)
	}

	switch {
	case err != nil:
		return nil, fmt.Errorf("lost the connection to the node: %w", err)
	case answer.Code != "":
		return nil, coded.Errorf(answer.Code, "%s", answer.Message)
	case answer.Error != "":
		return nil, errors.New(answer.Error)
	}
	return answer.Response, nil
}

// take runs a step of an import in a region, or in the node's if that is "". It repeats the step while the service is
// unavailable, as during an election or while the database is behind.
func take[Request, Response any](
	ctx context.Context, s *Session, step *regioncall.Call[*Importer, Request, Response], region string, req Request,
) (resp Response, _ error) {
	ctx, cancel := context.WithTimeout(ctx, stepPatience)
	defer cancel()

	for delays := retry.New(100*time.Millisecond, 5*time.Second); ; {
		response, err := s.exchange(step.Name(), region, req)
		if err == nil {
			err = json.Unmarshal(response, &resp)
			return resp, err
		}

		if coded.CodeOf(err) != coded.Unavailable {
			return resp, err
		}
		if s.OnWait != nil {
			s.OnWait(err)
		}
		if !delays.Wait(ctx) {
			return resp, err
		}
	}
}
