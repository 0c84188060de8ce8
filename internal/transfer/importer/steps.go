package importer

import (
	"context"
	"encoding/json"
	"time"

	"github.com/parley-chat/parley/internal/server/regioncall"
	"github.com/parley-chat/parley/internal/util/coded"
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

// calls are the steps, and what they ask of other regions.
var calls = regioncall.Set[*Importer]{}

// stepEffects has the calls that a client may make, by name. It does not change after initialization.
var stepEffects = make(map[string]stepEffect)

func newStep[Request, Response any](
	name string, effect stepEffect, serve func(*Importer, context.Context, Request) (Response, error),
) regioncall.Call[*Importer, Request, Response] {
	stepEffects[name] = effect
	return regioncall.Declare(calls, name, serve)
}
