package screen

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

// userError is an error that is written for chat users, in whole sentences.
type userError string

func (e userError) Error() string { return string(e) }

const (
	errNoConversation  = userError("No conversation is open. Press Ctrl-K to open one.")
	errNotARoom        = userError("This command only works in rooms. Create one with /room.")
	errNotOwnMessage   = userError("You can only edit your own messages.")
	errNoMessageChosen = userError("Select a message first.")
	errTooLong         = userError("This message is too long. Shorten it, or press Ctrl-X to discard it.")
	errNoUserToBlock   = userError("Enter the name of one other user, or open your direct message with them.")
	errViolation       = userError("The server sent unexpected data. Tell your administrator if this keeps happening.")
)

// field matches the name of a protocol field at the start of a server's message. Chat users do not know these names.
var field = regexp.MustCompile(`^[a-z_]+: `)

// codeTexts has the sentences for error codes whose messages are usually written for developers.
var codeTexts = map[string]string{
	wire.CodeTooLarge:    "That's too long. Shorten it and try again.",
	wire.CodeRateLimited: "You're doing that too fast. Wait a moment and try again.",
	wire.CodeUnsupported: "This server doesn't support that yet.",
	wire.CodeInternal:    "Something went wrong on the server. Try again.",
}

// errorText describes an error to a chat user.
func errorText(err error) string {
	var (
		own     userError
		refusal *wire.Error
	)
	switch {
	case errors.As(err, &own):
		return oneLine(own.Error())
	case errors.As(err, &refusal):
		text := oneLine(field.ReplaceAllString(refusal.Message, ""))
		if general, ok := codeTexts[refusal.Code]; ok && !isSentence(text) {
			return general
		}
		return sentence(text)
	case errors.Is(err, client.ErrUnanswered), errors.Is(err, context.DeadlineExceeded):
		return "The server didn't respond. Check your connection."
	case errors.Is(err, client.ErrBusy):
		return "Too many messages are waiting to be sent. Try again in a moment."
	}
	return sentence(oneLine(err.Error()))
}

// offlineText says why the client is not connected. Of a network error it keeps only the root cause, such as
// "connection refused".
func offlineText(err error) string {
	var (
		own     userError
		refusal *wire.Error
	)
	if errors.As(err, &own) || errors.As(err, &refusal) {
		return errorText(err)
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return fmt.Sprintf("Can't reach the server (%s).", oneLine(err.Error()))
}

// isFinal reports whether the server has rejected a request for good.
func isFinal(err error) bool {
	refusal, ok := errors.AsType[*wire.Error](err)
	return ok && !refusal.Retryable()
}

func isSentence(text string) bool { return strings.HasSuffix(text, ".") }

// sentence capitalizes text and adds a period. It leaves a sentence unchanged, which may start with a user name.
func sentence(text string) string {
	switch {
	case text == "":
		return "Something went wrong."
	case isSentence(text):
		return text
	}
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:] + "."
}

func (m *model) showError(err error) { m.note = note{text: errorText(err), bad: true} }

// showFailure shows what failed, such as "create the room", followed by the reason.
func (m *model) showFailure(action string, err error) {
	m.note = note{text: "Couldn't " + action + ". " + errorText(err), bad: true}
}

// errorAnswer returns the answer that shows why a request has failed.
func errorAnswer(err error) answerMsg {
	return func(m *model) tea.Cmd {
		m.showError(err)
		return nil
	}
}
