package client

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// FileError is a response from the server that a retry would not change.
type FileError struct {
	Status int    // HTTP status code
	Code   string // of the client protocol, such as wire.CodeTooLarge
	Detail string
	// TextID and TextArgs identify Detail for translation, as in wire.Error.
	TextID   string
	TextArgs wire.TextArgs
}

// Error returns the code and the server's explanation.
func (e *FileError) Error() string { return e.Code + ": " + e.Detail }

// Upload uploads a file and returns its ID for Send.Files. It needs file.Name and file.Size; file.Type may be empty.
// After an interruption or a stall it continues where the server has stopped, until ctx ends. If a proxy limits the
// size of requests, it sends smaller parts. An upload that fails or is canceled is deleted if possible, so that it
// doesn't count toward the user's quota.
func (c *Client) Upload(ctx context.Context, file event.File, content io.ReaderAt) (id string, err error) {
	return c.UploadFor(ctx, event.Conv{}, file, content)
}

// UploadFor is Upload for a file that will be sent to a conversation. If that is a pinned room, the upload waits while
// a region outside its zone serves the user.
func (c *Client) UploadFor(
	ctx context.Context, conv event.Conv, file event.File, content io.ReaderAt,
) (id string, err error) {
	if conv.IsEncrypted() && !isAgeStream(content) {
		return "", plainContentError(conv)
	}

	web := newFileClient(&c.cfg, 2*stallTimeout)
	defer web.CloseIdleConnections()

	encoded := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	metadata := "filename " + encoded(file.Name)
	if file.Type != "" {
		metadata += ",filetype " + encoded(file.Type)
	}
	if !conv.IsZero() {
		metadata += ",conv " + encoded(conv.String())
	}

	at := ""
	err = c.repeat(ctx, func() error {
		answer, err := c.askForFile(ctx, web, http.MethodPost, "/v1/files", nil, "Upload-Length",
			strconv.FormatInt(file.Size, 10), "Upload-Metadata", metadata)
		if err != nil {
			return err
		}
		at = answer.Header.Get("Location")
		return answer.Body.Close()
	})
	if err != nil {
		return "", fmt.Errorf("upload %s: %w", file.Name, err)
	}

	t := &transfer{client: c, web: web, path: at, content: content, size: file.Size, partBytes: file.Size}
	for t.offset < t.size {
		if err := c.repeat(ctx, func() error { return t.step(ctx) }); err != nil {
			t.abandon(ctx)
			return "", fmt.Errorf("upload %s: %w", file.Name, err)
		}
	}

	return path.Base(at), nil
}

// temporary is an error after which a request is repeated.
type temporary struct {
	error

	retry time.Duration // as the server asks, or 0
}

// Unwrap returns the error.
func (t *temporary) Unwrap() error { return t.error }

// repeat calls do until it succeeds or fails with an error that is not temporary.
func (c *Client) repeat(ctx context.Context, do func() error) error {
	for start := time.Now(); ; {
		err := do()
		var t *temporary
		if err == nil || !errors.As(err, &t) {
			return err
		}

		select {
		case <-time.After(max(t.retry, c.cfg.retryDelay(time.Since(start)))):
		case <-ctx.Done():
			return errors.Join(ctx.Err(), err)
		case <-c.ctx.Done():
			return context.Cause(c.ctx)
		}
	}
}

// askForFile sends a request to the node to which the client is connected. Header fields are given as names and values.
// If the token has expired, it repeats the request with a new one. The body is nil or an *io.SectionReader.
func (c *Client) askForFile(
	ctx context.Context, web *http.Client, method, path string, body io.Reader, header ...string,
) (*http.Response, error) {
	token, err := c.httpToken(ctx)
	if err != nil {
		return nil, err
	}

	answer, err := c.askWithToken(ctx, web, token, method, path, body, header...)
	refusal, isRefused := errors.AsType[*FileError](err)
	if !isRefused || refusal.Status != http.StatusUnauthorized {
		return answer, err
	}

	renewed, err := c.renewToken(ctx, web, token)
	if err != nil {
		return nil, err
	}
	if renewed == token {
		return nil, refusal
	}

	if part, ok := body.(*io.SectionReader); ok {
		body = io.NewSectionReader(part.Outer())
	}
	return c.askWithToken(ctx, web, renewed, method, path, body, header...)
}

// askWithToken is one attempt of askForFile.
func (c *Client) askWithToken(
	ctx context.Context, web *http.Client, token, method, path string, body io.Reader, header ...string,
) (*http.Response, error) {
	url, _ := c.endpoints.current()
	q, err := http.NewRequestWithContext(ctx, method,
		"http"+strings.TrimSuffix(strings.TrimPrefix(url, "ws"), "/v1/ws")+path, body)
	if err != nil {
		return nil, err
	}
	if part, ok := body.(*io.SectionReader); ok { // so that a proxy can refuse it before it is sent
		q.ContentLength = part.Size()
	}
	q.Header.Set("Authorization", "Bearer "+token)
	q.Header.Set("Tus-Resumable", "1.0.0")
	for i := 0; i < len(header); i += 2 {
		q.Header.Set(header[i], header[i+1])
	}

	answer, err := web.Do(q)
	if err != nil {
		return nil, &temporary{err, 0}
	}
	if answer.StatusCode < http.StatusBadRequest {
		return answer, nil
	}

	defer answer.Body.Close()
	problem := struct {
		Code, Detail string
		RetryMS      int64             `json:"retry_ms"`
		TextID       string            `json:"text_id"`
		TextArgs     map[string]string `json:"text_args"`
	}{Detail: answer.Status}
	_ = json.NewDecoder(io.LimitReader(answer.Body, 1<<20)).Decode(&problem) // a proxy may respond in another format
	failure := &FileError{
		Status:   answer.StatusCode,
		Code:     problem.Code,
		Detail:   problem.Detail,
		TextID:   problem.TextID,
		TextArgs: wire.NewTextArgs(problem.TextArgs),
	}

	if (answer.StatusCode >= http.StatusInternalServerError && answer.StatusCode != http.StatusNotImplemented) ||
		answer.StatusCode == http.StatusTooManyRequests || answer.StatusCode == http.StatusConflict {
		return nil, &temporary{failure, time.Duration(problem.RetryMS) * time.Millisecond}
	}
	return nil, failure
}
