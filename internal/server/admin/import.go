package admin

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/problem"
	"github.com/parley-chat/parley/internal/server/regioncall"
	"github.com/parley-chat/parley/internal/util/retry"
)

// An import is one request, so that it is authorized and audited once, and none of its content is logged. The client
// writes a line for each step, and waits for the line that answers it. A step is a regionCall, and may be repeated.
// The client knows the other service's format, and the node keeps nothing between two steps.

const (
	importPath = "/import"
	// importHeader has the ImportRequest.
	importHeader = "Parley-Import"
	// maxStepBytes bounds the line of a step. The largest has a piece of a file.
	maxStepBytes = 4 << 20
	// maxStepPause is how long a node waits for the next step, while the client reads its archive or downloads a file.
	maxStepPause = time.Hour
	// stepTimeout bounds a step, and stepPatience the client's attempts at one.
	stepTimeout, stepPatience = time.Minute, 5 * time.Minute
	// endStep ends an import. Its request is the client's error, as a string.
	endStep = "end"
)

var importRoute = route{"/import", fullAccess, operatorsOnly, confidential((*Backend).serveImport)}

// ImportRequest describes an import for the audit log.
type ImportRequest struct {
	Source  string `json:"source"`  // the other service
	Archive string `json:"archive"` // the name of its export
	DryRun  bool   `json:"dry_run,omitempty"`
}

// stepLine is a line of the request, and stepAnswer one of the response.
type stepLine struct {
	Step    string          `json:"step"`
	Region  string          `json:"region,omitempty"` // where it runs; the default is the node's
	Request json.RawMessage `json:"request"`
}

type stepAnswer struct {
	Response json.RawMessage `json:"response,omitempty"`
	Code     string          `json:"code,omitempty"` // if the step has failed
	Message  string          `json:"message,omitempty"`
	Error    string          `json:"error,omitempty"` // if the import has failed
}

// stepEffect says whether a dry run may take a step.
type stepEffect bool

const reads, writes stepEffect = false, true

// importSteps has the calls that an import may make, by name. It does not change after initialization.
var importSteps = make(map[string]stepEffect)

func newImportStep[Request, Response any](
	name string, effect stepEffect, serve func(*Backend, context.Context, Request) (Response, error),
) regioncall.Call[*Backend, Request, Response] {
	importSteps[name] = effect
	return regioncall.Declare(calls, name, serve)
}

func (b *Backend) serveImport(w http.ResponseWriter, r *http.Request) {
	var req ImportRequest
	if err := decodeStrictly(strings.NewReader(r.Header.Get(importHeader)), &req); err != nil || req.Source == "" {
		failWithStatus(w, r, fmt.Errorf(`%s: want JSON such as {"source":"slack"}`, importHeader), http.StatusBadRequest)
		return
	}
	controller := http.NewResponseController(w)
	if err := errors.Join(b.checkImportSupported(r.Context()), controller.EnableFullDuplex()); err != nil {
		fail(w, r, err)
		return
	}
	send, lines := streamLines[stepAnswer](w), bufio.NewScanner(r.Body)
	lines.Buffer(nil, maxStepBytes)
	send(stepAnswer{})
	for controller.SetReadDeadline(time.Now().Add(maxStepPause)) == nil && lines.Scan() {
		var line stepLine
		if json.Unmarshal(lines.Bytes(), &line) != nil {
			break
		}
		if line.Step == endStep {
			var last stepAnswer
			_ = json.Unmarshal(line.Request, &last.Error) // otherwise there is none
			send(last)
			return
		}
		response, err := b.takeStep(r.Context(), line, req.DryRun)
		if err != nil {
			p := problem.Of(err)
			send(stepAnswer{Code: p.Code, Message: p.Message})
		} else {
			send(stepAnswer{Response: response})
		}
	}
	send(stepAnswer{Error: "the import was interrupted"})
}

func (b *Backend) takeStep(ctx context.Context, line stepLine, isDryRun bool) (json.RawMessage, error) {
	if effect, isKnown := importSteps[line.Step]; !isKnown || isDryRun && effect == writes {
		return nil, problem.Errorf(wire.CodeUnsupported, "step %.40q: not supported in this import", line.Step)
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if line.Region == "" {
		line.Region = b.RegionName
	}
	step := regioncall.Call[*Backend, json.RawMessage, json.RawMessage]{Name: line.Step, Serve: calls[line.Step]}
	return step.In(ctx, b, line.Region, line.Request)
}

// Import is an import in progress. One goroutine may use it, until the context that began it ends.
type Import struct {
	// OnWait is called when a step has to wait for an unavailable part of the service. It may be nil.
	OnWait func(reason error)

	steps   *io.PipeWriter
	answers *json.Decoder
	stop    func()
}

// BeginImport starts an import. The caller must call End.
func (c *Client) BeginImport(ctx context.Context, req ImportRequest) (*Import, error) {
	ctx, cancel := context.WithCancel(ctx)
	body, steps := io.Pipe()
	context.AfterFunc(ctx, func() { steps.CloseWithError(ctx.Err()) })
	request, _ := json.Marshal(req) // cannot fail
	timeout := time.AfterFunc(requestTimeout, cancel)
	defer timeout.Stop()
	answers, err := c.send(ctx, importRoute, http.Header{importHeader: {string(request)}}, body)
	if err != nil {
		cancel()
		return nil, err
	}
	im := &Import{steps: steps, answers: json.NewDecoder(answers)}
	im.stop = func() {
		cancel()
		_ = answers.Close() // it has been read
	}
	if err := im.answers.Decode(&stepAnswer{}); err != nil {
		im.stop()
		return nil, err
	}
	return im, nil
}

// End ends the import, and gives the audit log its outcome, which is nil after a success.
func (im *Import) End(outcome error) {
	defer im.stop()
	text := ""
	if outcome != nil {
		text = outcome.Error()
	}
	_, _ = im.exchange(endStep, "", text) // otherwise the node records an interruption
}

// exchange sends a step once.
func (im *Import) exchange(step, region string, req any) (json.RawMessage, error) {
	request, err := json.Marshal(req)
	if err != nil {
		return nil, err
	}
	timeout := time.AfterFunc(2*stepTimeout, im.stop)
	defer timeout.Stop()
	var answer stepAnswer
	if err = json.NewEncoder(im.steps).Encode(stepLine{step, region, request}); err == nil {
		err = im.answers.Decode(&answer)
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("lost the connection to the node: %w", err)
	case answer.Code != "":
		return nil, &problem.Error{Code: answer.Code, Message: answer.Message}
	case answer.Error != "":
		return nil, errors.New(answer.Error)
	}
	return answer.Response, nil
}

// take runs a step of an import in a region, or in the node's if that is "". It repeats the step while the service is
// unavailable, as during an election or while the database is behind.
func take[Request, Response any](
	ctx context.Context, im *Import, step regioncall.Call[*Backend, Request, Response], region string, req Request,
) (resp Response, _ error) {
	ctx, cancel := context.WithTimeout(ctx, stepPatience)
	defer cancel()
	for delays := retry.New(100*time.Millisecond, 5*time.Second); ; {
		response, err := im.exchange(step.Name, region, req)
		if err == nil {
			err = json.Unmarshal(response, &resp)
			return resp, err
		}
		if problem.CodeOf(err) != wire.CodeUnavailable {
			return resp, err
		}
		if im.OnWait != nil {
			im.OnWait(err)
		}
		if !delays.Wait(ctx) {
			return resp, err
		}
	}
}
