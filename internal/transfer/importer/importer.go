package importer

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/problem"
)

// Importer takes the steps of imports at a node.
type Importer struct {
	*hosting.Host

	SignIn SignIn
	// RetentionDays returns the installation's retention period, or 0 for forever.
	RetentionDays func(ctx context.Context) (uint32, error)
	// Deactivate deactivates a user in all regions.
	Deactivate func(ctx context.Context, user string) error
}

// SignIn describes how users currently sign in at a node.
type SignIn interface {
	// IssuerURL returns the OpenID provider, or "" without single sign-on.
	IssuerURL() string
	// PageURL returns where people open the web client, or "" if that is unknown.
	PageURL() string
	// HasAccounts reports whether built-in accounts are on.
	HasAccounts() bool
	// ClaimLink returns a one-time link with which a person claims an imported account.
	ClaimLink(ctx context.Context, user string) (url string, expires time.Time, err error)
	// SendsMail reports whether the node can send e-mails.
	SendsMail() bool
	// MailClaimLink e-mails such a link to the account's address.
	MailClaimLink(ctx context.Context, l *accounts.Login) error
}

// Serve takes the steps in the body of a request, and answers each in the response. It returns an error only before
// the response has begun.
func (im *Importer) Serve(w http.ResponseWriter, r *http.Request, isDryRun bool) error {
	controller := http.NewResponseController(w)
	if err := errors.Join(im.checkRegions(r.Context()), controller.EnableFullDuplex()); err != nil {
		return err
	}

	w.Header().Set("Content-Type", "application/x-ndjson")
	encoder, lines := json.NewEncoder(w), bufio.NewScanner(r.Body)
	send := func(answer stepAnswer) {
		_ = errors.Join(encoder.Encode(answer), controller.Flush()) // the client may have disconnected
	}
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
			return nil
		}

		response, err := im.takeStep(r.Context(), line, isDryRun)
		if err != nil {
			p := problem.Of(err)
			send(stepAnswer{Code: p.Code, Message: p.Message})
		} else {
			send(stepAnswer{Response: response})
		}
	}

	send(stepAnswer{Error: "the import was interrupted"})
	return nil
}

func (im *Importer) takeStep(ctx context.Context, line stepLine, isDryRun bool) (json.RawMessage, error) {
	step, isKnown := steps[line.Step]
	if !isKnown || (isDryRun && step.effect == writes) {
		return nil, coded.Errorf(coded.Unsupported, "step %.40q: not supported in this import", line.Step)
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if line.Region == "" {
		line.Region = im.RegionName
	}
	return step.call.In(ctx, im, line.Region, line.Request)
}

// checkRegions returns an error unless all regions respond.
func (im *Importer) checkRegions(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, regionsTimeout)
	defer cancel()
	return im.Region.Peers.CheckReachable(ctx)
}
