package simulation

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

// errNotSent is the error of a step that has reached no node.
var errNotSent = errors.New("not sent")

// call is a step that is being executed.
type call struct {
	*run
	*decision

	ctx context.Context // ends with the step
}

func (c *call) actor() string    { return c.step.Actor }
func (c *call) arg(i int) string { return c.step.Args[i] }

// in declares that the decision is about a conversation, and returns the conversation.
func (c *call) in(name string) *conversation {
	c.scope, c.room = inRoom, name
	return c.convs[name]
}

// sets declares that the step gives facts a value if it is acknowledged.
func (c *call) sets(value string, facts ...fact) {
	for _, f := range facts {
		c.effects = append(c.effects, effect{fact: f, value: value, isCertain: true})
	}
}

// maySet is like sets, but for side effects that no promise requires.
func (c *call) maySet(value string, facts ...fact) {
	for _, f := range facts {
		c.effects = append(c.effects, effect{fact: f, value: value})
	}
}

// setsIf calls sets if isCertain is true, and maySet otherwise.
func (c *call) setsIf(isCertain bool, value string, facts ...fact) {
	if isCertain {
		c.sets(value, facts...)
	} else {
		c.maySet(value, facts...)
	}
}

// requires declares that the step is void if one of these rights is withdrawn concurrently.
func (c *call) requires(rights ...fact) {
	for _, f := range rights {
		c.needs = append(c.needs, need{fact: f, isCertain: true})
	}
}

// uses is like requires, but for rights whose withdrawal may or may not void the step.
func (c *call) uses(rights ...fact) {
	for _, f := range rights {
		c.needs = append(c.needs, need{fact: f})
	}
}

// active returns the right that a deactivation withdraws.
func active(user string) fact { return fact{kind: isActive, name: user} }

// asUser sends a request with the actor's client at the step's region.
func (c *call) asUser(request func(*client.Client) error) error {
	if c.isSketch() {
		return nil
	}

	user := c.session(c.actor(), c.step.Region)
	ctx, cancel := context.WithTimeout(c.ctx, connectTimeout)
	defer cancel()
	before, err := user.Connected(ctx)
	if err != nil {
		return fmt.Errorf("%w: no connection", errNotSent)
	}

	if err := request(user.Client); err != nil {
		return err
	}
	if after, err := user.Connected(ctx); err == nil && after.Session == before.Session {
		c.servedBy = before.Home
	}
	return nil
}

// object is a JSON object.
type object = map[string]any

// asAdministrator sends a command to the admin API: to the admin listener for an operator, and otherwise with the
// actor's token.
func (c *call) asAdministrator(path string, body object, response any) error {
	if c.isSketch() {
		return nil
	}
	region := c.world.Region(c.step.Region)
	if !region.IsRunning() {
		return errNotSent
	}
	if c.actor() == operator {
		return c.request(c.ctx, http.MethodPost, region.Admin().URL+path, region.AdminHeader(), body, response)
	}
	return c.overHTTP(http.MethodPost, "/v1/admin"+path, c.token(c.actor()), body, response)
}

// overHTTP sends a request to the HTTP API of the step's region.
func (c *call) overHTTP(method, path, token string, body object, response any) error {
	return c.overHTTPWith(method, path, bearer(token), body, response)
}

// overHTTPWith is like overHTTP, but takes arbitrary headers.
func (c *call) overHTTPWith(method, path string, header http.Header, body object, response any) error {
	if c.isSketch() {
		_ = json.Unmarshal([]byte(`{"token":"any"}`), response) // response may be nil
		return nil
	}
	region := c.world.Region(c.step.Region)
	if !region.IsRunning() {
		return errNotSent
	}
	return c.request(c.ctx, method, region.URL()+path, header, body, response)
}

func bearer(token string) http.Header { return http.Header{"Authorization": {"Bearer " + token}} }

// statusError is an HTTP response that isn't a success.
type statusError struct {
	status int
	body   string
}

// Error returns the status and the body.
func (e *statusError) Error() string { return fmt.Sprintf("status %d: %s", e.status, e.body) }

// request sends JSON, and decodes the reply into response, unless response is nil.
func (r *run) request(ctx context.Context, method, url string, header http.Header, body object, response any) error {
	content, err := r.exchange(ctx, method, url, header, body)
	if err != nil || response == nil {
		return err
	}
	return json.Unmarshal(content, response)
}

// exchange sends JSON, and returns the body of a successful response.
func (r *run) exchange(ctx context.Context, method, url string, header http.Header, body object) ([]byte, error) {
	var content []byte
	if body != nil {
		content, _ = json.Marshal(body) // body contains only strings, numbers and booleans
	}

	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	if header != nil {
		request.Header = header
	}
	request.Header.Set("Content-Type", "application/json")

	answer, err := r.world.HTTP.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()

	content, err = io.ReadAll(answer.Body)
	switch {
	case err != nil:
		return nil, err
	case answer.StatusCode >= http.StatusMultipleChoices:
		return nil, &statusError{status: answer.StatusCode, body: string(bytes.TrimSpace(content))}
	}
	return content, nil
}

// outcomeOf returns what an error says about a request's effect.
func outcomeOf(err error) outcome {
	var (
		frame    *wire.Error
		response *statusError
	)
	refusals := []string{wire.CodeForbidden, wire.CodeNotFound, wire.CodeBadRequest, wire.CodeUnauthenticated}
	statuses := []int{http.StatusForbidden, http.StatusNotFound, http.StatusUnauthorized}

	switch {
	case err == nil:
		return acknowledged
	case errors.Is(err, errNotSent),
		errors.As(err, &frame) && slices.Contains(refusals, frame.Code),
		errors.As(err, &response) && slices.Contains(statuses, response.status):
		return refused
	}
	return unknown
}
