package problem

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/shard"
)

// Of returns the refusal for the error of a command, with the error's whole text. Errors of an unknown kind are
// attributed to the request.
func Of(err error) *coded.Error {
	p := &coded.Error{Code: coded.BadRequest}
	known, isKnown := errors.AsType[*coded.Error](err)
	switch {
	case errors.Is(err, shard.ErrUnsupported), errors.Is(err, feature.ErrNotFinalized):
		p.Code = coded.Unsupported
	case errors.Is(err, shard.ErrUnavailable), errors.Is(err, context.DeadlineExceeded):
		p.Code = coded.Unavailable
	case isKnown:
		p.Code, p.Field, p.Text = known.Code.Public(), known.Field, known.Text
	}

	p.Message = err.Error()
	return p
}
