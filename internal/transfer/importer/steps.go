package importer

import (
	"context"
	"encoding/json"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/regioncall"
)

const (
	// maxStepBytes bounds the line of a step. The largest has a piece of a file.
	maxStepBytes = 4 << 20
	// maxStepPause is how long a node waits for the next step, while the client reads its archive or downloads a file.
	maxStepPause = time.Hour
	// stepTimeout bounds a step, and stepPatience the client's attempts at one.
	stepTimeout, stepPatience = time.Minute, 5 * time.Minute
	// regionsTimeout is how long a step waits for the other regions.
	regionsTimeout = 8 * time.Second
	// endStep ends an import. Its request is the client's error, as a string.
	endStep = "end"
)

// stepLine is a line of the request, and stepAnswer one of the response.
type stepLine struct {
	Step    string          `json:"step"`
	Region  string          `json:"region,omitempty"` // where it runs; the default is the node's
	Request json.RawMessage `json:"request"`
}

type stepAnswer struct {
	Response json.RawMessage `json:"response,omitempty"`
	Code     coded.Code      `json:"code,omitempty"` // if the step has failed
	Message  string          `json:"message,omitempty"`
	Error    string          `json:"error,omitempty"` // if the import has failed
}

// stepEffect says whether a dry run may take a step.
type stepEffect bool

const reads, writes stepEffect = false, true

// step is a call that a client may make.
type step struct {
	effect stepEffect
	call   *regioncall.Call[*Importer, json.RawMessage, json.RawMessage]
}

// steps has the steps by name. It does not change after initialization.
var steps = make(map[string]step)

func newStep[Request, Response any](
	name string, effect stepEffect, serve func(*Importer, context.Context, Request) (Response, error),
) *regioncall.Call[*Importer, Request, Response] {
	call := regioncall.DeclareJSON(name, serve, stepTimeout)
	steps[name] = step{effect, call.Raw()}
	return call
}
