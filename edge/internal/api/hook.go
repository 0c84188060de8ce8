package api

import (
	"bytes"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/markdown/slack"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
)

// serveHook posts a message in Slack's format to a room. The path has the token of a bot.
func (h *handler) serveHook(w http.ResponseWriter, r *http.Request) {
	if conv, err := event.ParseConv(r.PathValue("conv")); err == nil && conv.IsEncrypted() {
		writeError(w, errorframe.New(coded.Forbidden, sentence.WebhookInEncryptedRoom))
		return
	}

	message, err := slack.Convert(hookPayload(r.Header.Get("Content-Type"), callOf(r).body))
	if err != nil {
		writeError(w, &wire.Error{Code: wire.CodeBadRequest, Message: err.Error()})
		return
	}

	fields := make(frameFields)
	fields.set("text", message.Text)
	if message.Data != nil {
		fields.set("data", message.Data)
	}
	if message.Mentions != nil {
		fields.set("mentions", message.Mentions)
	}
	if !message.Ref.IsZero() {
		fields.set("ref", message.Ref.String())
		fields.set("in_thread", message.InThread)
	}
	fields.set("kind", "message")
	fields.set("conv", r.PathValue("conv"))
	addKey(r, fields)

	_, failure := h.withSession(r, wire.TypeSend, func(s *tokenSession) (answer, *wire.Error) {
		return s.request(r.Context(), wire.TypeSend, fields)
	})
	if failure != nil {
		writeError(w, failure)
		return
	}

	writeHeader(w, "text/plain; charset=utf-8", http.StatusOK)
	_, _ = w.Write([]byte("ok")) // without a newline: Alertmanager and Grafana treat any other body as a failure
}

// hookPayload returns the JSON in the body of a request: the field payload of a form, or else the body itself. Scripts
// often send JSON as a form, or a form with the wrong content type, so the body decides.
func hookPayload(contentType string, body []byte) []byte {
	if kind, parameters, _ := mime.ParseMediaType(contentType); kind == "multipart/form-data" {
		form := multipart.NewReader(bytes.NewReader(body), parameters["boundary"])
		for part, err := form.NextPart(); err == nil; part, err = form.NextPart() {
			if part.FormName() == "payload" {
				payload, _ := io.ReadAll(part) // a truncated payload is refused as invalid JSON
				return payload
			}
		}
	}

	if bytes.HasPrefix(bytes.TrimSpace(body), []byte("{")) {
		return body
	}

	form, _ := url.ParseQuery(string(body)) // it has the fields that are valid
	payload := bytes.TrimSpace([]byte(form.Get("payload")))
	// curl -d doesn't encode its argument, so a %, ; or & in the text breaks the form.
	isWhole := bytes.HasPrefix(payload, []byte("{")) && bytes.HasSuffix(payload, []byte("}"))
	if !isWhole && bytes.HasPrefix(body, []byte("payload={")) {
		return body[len("payload="):]
	}
	if form.Has("payload") {
		return payload
	}
	return body
}
