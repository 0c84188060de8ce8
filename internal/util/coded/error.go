package coded

import (
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded/codedpb"
)

// Error is a refusal. It must not be modified once it is shared.
type Error struct {
	Code Code
	// Field is the field of the request next to which a form shows the error, or "".
	Field string
	// Text is a declared sentence if a chat user can cause the error. Otherwise it names the field and a valid value.
	sentence.Text

	// The other fields stay on this node.

	Reason     string        // as in wire.Error
	RetryAfter time.Duration // how long the client should wait
	Cause      error         // for errors.Is and errors.As; may be nil
}

// New returns an Error with a sentence.
func New(code Code, text sentence.Text) *Error { return &Error{Code: code, Text: text} }

// Errorf returns an Error with a text that clients don't translate.
func Errorf(code Code, format string, args ...any) *Error {
	return New(code, sentence.Plain(fmt.Sprintf(format, args...)))
}

// Error returns the English.
func (e *Error) Error() string { return e.Message }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Cause }

// CodeOf returns the code of the first Error that err wraps, or "".
func CodeOf(err error) Code {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Code
	}
	return ""
}

// Detail returns what another node needs besides the English.
func (e *Error) Detail() *codedpb.Detail {
	d := &codedpb.Detail{Code: string(e.Code), Field: e.Field, TextId: e.TextID}
	for _, arg := range e.TextArgs {
		d.TextArgs = append(d.TextArgs, &codedpb.Arg{Name: arg.Name, Value: arg.Value})
	}
	return d
}

// Decode returns the Error that another node has sent. Without a detail, it has only the given code and English.
func Decode(code Code, english string, d *codedpb.Detail) *Error {
	e := New(code, sentence.Plain(english))
	if d == nil {
		return e
	}

	e.Code, e.Field, e.TextID = Code(d.GetCode()), d.GetField(), d.GetTextId()
	for _, arg := range d.GetTextArgs() {
		e.TextArgs = append(e.TextArgs, sentence.Arg{Name: arg.GetName(), Value: arg.GetValue()})
	}
	return e
}
