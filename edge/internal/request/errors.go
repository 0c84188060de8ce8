package request

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/shard"
)

// unavailableRetry is the minimum retry delay with the code unavailable.
const unavailableRetry = time.Second

// Unavailable returns an error with the code unavailable. Its retry delay spreads the clients over a second.
func Unavailable(re uint64, message string) *wire.Error {
	return unavailableIn(re, event.Conv{}, sentence.Plain(message))
}

// unavailableIn is Unavailable for a request about a conversation.
func unavailableIn(re uint64, conv event.Conv, text sentence.Text) *wire.Error {
	delay := unavailableRetry + rand.N(unavailableRetry) //nolint:gosec // jitter
	e := errorframe.New(coded.Unavailable, text)
	e.Re, e.Conv, e.RetryMS = re, conv, delay.Milliseconds()
	return e
}

// errorFrame returns the response for a handler's error. Only a coded.Error or a feature.Error reaches the client
// with its own message.
func (s *Session) errorFrame(id uint64, conv event.Conv, err error) *wire.Error {
	e := &wire.Error{Re: id, Conv: conv}
	var refused *coded.Error
	var missing *feature.Error
	var unconfirmed *homes.UnconfirmedError
	switch {
	case errors.As(err, &unconfirmed):
		s.Log.Info("request failed temporarily", "err", err)
		// Clients look for the name as typed, so it isn't escaped.
		e = unavailableIn(id, conv, sentence.NameUnconfirmed(unconfirmed.Name))
		e.Reason = wire.ReasonName
	case errors.As(err, &refused) && refused.Code.Public() != coded.Unavailable:
		e = errorframe.Of(refused)
		e.Re, e.Conv = id, conv
	case errors.As(err, &missing):
		e.Code = wire.CodeUnsupported
		e.Message = missing.Sentence()
	case errors.Is(err, history.ErrOutOfReach), refused != nil && refused.Code == coded.NotBackfilled:
		s.Log.Info("request failed temporarily", "err", err)
		e = unavailableIn(id, conv, sentence.HistoryUnavailable)
		e.Reason = wire.ReasonHistory
	case errors.Is(err, shard.ErrUnsupported):
		e.Code = wire.CodeUnsupported
		e.Message = "t: not supported until all nodes are upgraded"
	case errors.Is(err, shard.ErrLost): // logged once for the shard
		return unavailableIn(id, conv, sentence.Plain("temporarily unavailable: a part of the region is down"))
	case refused != nil, errors.Is(err, shard.ErrUnavailable),
		errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		s.Log.Info("request failed temporarily", "err", err)
		return unavailableIn(id, conv, sentence.Plain("temporarily unavailable: try again"))
	default:
		s.Log.Error("request failed", "err", err)
		e.Code = wire.CodeInternal
		e.Message = "internal server error: see the node's logs"
	}
	return e
}
