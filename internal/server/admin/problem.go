package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// problem is an error with a code of the client protocol.
type problem struct{ code, message string }

// Error implements error.
func (p *problem) Error() string { return p.message }

func refusef(code, format string, args ...any) error {
	return &problem{code, fmt.Sprintf(format, args...)}
}

// problemOf classifies the error of a command. Those of no known kind are about the request.
func problemOf(err error) *problem {
	p := &problem{wire.CodeBadRequest, err.Error()}
	var known *problem
	var refusal *state.Refusal
	switch {
	case errors.As(err, &known):
		p.code = known.code
	case isUnsupported(err), errors.Is(err, shard.ErrUnsupported), errors.Is(err, peers.ErrEarlierVersion):
		p.code = wire.CodeUnsupported
	case errors.Is(err, shard.ErrUnavailable), errors.Is(err, context.DeadlineExceeded):
		p.code = wire.CodeUnavailable
	case errors.As(err, &refusal):
		if code := refusal.Code; code == state.Forbidden || code == state.NotFound || code == state.Conflict {
			p.code = string(code)
		}
		if p.message == refusal.Error() {
			p.message = refusal.Message
		}
	}
	return p
}

// fail responds with an error: as a problem to an administrator, and as plain text to an operator.
func fail(w http.ResponseWriter, r *http.Request, err error) {
	failWithStatus(w, r, err, http.StatusUnprocessableEntity)
}

// failWithStatus is fail with the status that an operator gets.
func failWithStatus(w http.ResponseWriter, r *http.Request, err error, status int) {
	if isUnsupported(err) {
		err = fmt.Errorf("%w: see parley admin finalize-upgrade", err)
	}
	p := problemOf(err)
	if callerOf(r.Context()).isAdministrator {
		edge.WriteError(w, &wire.Error{Code: p.code, Message: p.message})
	} else {
		http.Error(w, p.message, status)
	}
}
