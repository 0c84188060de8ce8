package errorframe

import (
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
)

// Of returns the frame for a refusal.
func Of(e *coded.Error) *wire.Error {
	args := make(map[string]string, len(e.TextArgs))
	for _, arg := range e.TextArgs {
		args[arg.Name] = arg.Value
	}

	return &wire.Error{
		Code:     string(e.Code.Public()),
		Message:  e.Message,
		RetryMS:  e.RetryAfter.Milliseconds(),
		Reason:   e.Reason,
		TextID:   e.TextID,
		TextArgs: wire.NewTextArgs(args),
	}
}

// New returns a frame with a sentence.
func New(code coded.Code, text sentence.Text) *wire.Error { return Of(coded.New(code, text)) }
