package slackimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/markdown/slack"
	"github.com/parley-chat/parley/internal/transfer/importer"
)

// The ways in which people claim their new accounts.
const (
	ByLink         = "link"
	BySingleSignOn = "sso"
	byToken        = "token" // the service has neither
)

// Options describe an import. Only Archive is required.
type Options struct {
	Archive string // a ZIP file or a folder
	DryRun  bool

	UsersFile      string // says who Slack's users are here: see mapping.go
	Home           string // of new users; the default is the node's region
	SignIn         string // ByLink or BySingleSignOn; needed if the service has both
	MatchesNames   bool   // a user here with the same name is the same person
	UsesEmailNames bool   // a new user's name is their email address
	RenewsLinks    bool   // unused claim links are replaced
	SendsLinks     bool   // claim links go out by email where possible

	FilesFolder string       // has files that the archive lacks
	Downloads   bool         // fetches the remaining files from Slack
	SkipsFiles  bool         // leaves out the files that it can't get or store, instead of stopping
	Token       string       // for downloads; without one, they use the token in each file's URL
	HTTP        *http.Client // for downloads; nil for the default

	// Progress is called often, with what the import is doing and how many of all messages are done. It may be nil.
	Progress func(activity string, done, all int)
}

// run is an import in progress.
type run struct {
	Options

	api           *importer.Session
	target        importer.Target
	now           timestamp
	roster        *roster
	conversations []*conversation
	groups        map[*person]importer.Groups // see groupsOf
	workspace     *slack.Workspace
	linkable      map[string]*conversation // by what stands for them in Slack's links, in lower case
	files         *fileSources
	report        *Report
	done, all     int // messages
}

// Run imports an export. With an error, the report has what was done until then.
func Run(ctx context.Context, operator *admin.Client, o Options) (_ *Report, err error) {
	r := &run{Options: o, now: timestamp(time.Now().UnixMicro()), report: &Report{IsDryRun: o.DryRun}}
	a, err := openArchive(o.Archive)
	if err != nil {
		return r.report, err
	}
	defer func() { err = errors.Join(err, a.close()) }()

	request := admin.ImportRequest{Source: "slack", Archive: filepath.Base(o.Archive), DryRun: o.DryRun}
	if r.api, err = operator.BeginImport(ctx, request); err != nil {
		return r.report, err
	}
	defer func() { r.api.End(err) }()
	r.api.OnWait = func(reason error) { r.progress("waiting: " + reason.Error()) }

	if err := r.plan(ctx, a); err != nil {
		return r.report, err
	}
	return r.report, r.write(ctx)
}

// plan does everything that can fail for a reason of the operator's, before anything is written.
func (r *run) plan(ctx context.Context, a *archive) (err error) {
	if r.target, err = r.api.Target(ctx); err != nil {
		return err
	}
	if err := r.completeOptions(); err != nil {
		return err
	}

	if r.files, err = newFileSources(a, r.Options, r.target.MaxFileBytes); err != nil {
		return err
	}
	if r.conversations, err = readConversations(a, r.report); err != nil {
		return err
	}
	if r.roster, err = readRoster(a, r.report); err != nil {
		return err
	}

	if err := cmp.Or(r.scan(ctx), ctx.Err()); err != nil {
		return err
	}

	r.progress("matching users")
	if err := r.resolvePeople(ctx); err != nil {
		return err
	}

	if err := r.checkFiles(ctx); err != nil {
		return err
	}
	if err := r.checkMail(); err != nil {
		return err
	}

	r.workspace = r.names()
	r.prepareLinks()
	r.report.addPeople(r.people(), r.SignIn)
	return nil
}

func (r *run) completeOptions() error {
	t := r.target
	r.Home = cmp.Or(r.Home, t.Region)
	if !slices.Contains(t.Regions, r.Home) {
		return fmt.Errorf("--home %q: want one of %s", r.Home, strings.Join(t.Regions, ", "))
	}

	switch {
	case r.SignIn == "" && t.HasAccounts && t.HasSingleSignOn:
		return errors.New("--sign-in: want link or sso, because this server has both")
	case r.SignIn == "" && t.HasAccounts:
		r.SignIn = ByLink
	case r.SignIn == "" && t.HasSingleSignOn:
		r.SignIn = BySingleSignOn
	case r.SignIn == "":
		r.SignIn = byToken
	case r.SignIn == ByLink && !t.HasAccounts:
		return errors.New("--sign-in link: built-in accounts are off on this node: set auth.accounts.enabled")
	case r.SignIn == BySingleSignOn && !t.HasSingleSignOn:
		return errors.New("--sign-in sso: single sign-on is off on this node: set auth.oidc")
	case r.SignIn != ByLink && r.SignIn != BySingleSignOn:
		return fmt.Errorf("--sign-in %q: want link or sso", r.SignIn)
	}
	return nil
}

// scan is the first pass over all conversations.
func (r *run) scan(ctx context.Context) error {
	expired, horizon := 0, r.now-timestamp(r.target.RetentionDays)*timestamp((24*time.Hour).Microseconds())
	for _, c := range r.conversations {
		r.progress("reading the export")
		err := c.scan(ctx, r.now, func(m *envelope) {
			c.authors[r.roster.authorOf(m)] = true
			for _, reaction := range m.Reactions {
				for _, id := range reaction.Users {
					c.authors[r.roster.user(id, profile{})] = true
				}
			}
			c.hasFiles = c.hasFiles || len(m.files()) > 0
			if r.target.RetentionDays > 0 && m.TS < horizon {
				expired++
			}
		})
		if err != nil {
			return err
		}
		delete(c.authors, nil)
		r.all += c.messages
	}

	for _, c := range r.conversations { // after the messages, which may have their names
		if c.kind == directMessages && len(c.authors) > 0 {
			for _, id := range c.Members {
				r.roster.user(id, profile{})
			}
		}
	}

	if expired > 0 {
		r.report.warnf("retention keeps messages for %d days from their original time, so it deletes %d of these. "+
			"To keep them, first run parley admin set-retention", r.target.RetentionDays, expired)
	}
	return nil
}

// names returns what the IDs in messages stand for.
func (r *run) names() *slack.Workspace {
	w := &slack.Workspace{Users: map[string]string{}, Bots: map[string]string{}, Channels: map[string]string{}}
	for id, p := range r.roster.byID {
		if p.standing == bot {
			w.Bots[id] = p.displayName
		} else {
			w.Users[id] = p.user
		}
	}
	for _, c := range r.conversations {
		if c.kind == publicChannel { // Slack hides the names of the others too
			w.Channels[c.ID] = c.Name
		}
	}
	return w
}

// write is the second pass. The links come last, so that nobody signs in to a room that is half imported.
func (r *run) write(ctx context.Context) error {
	if !r.DryRun {
		r.progress("creating users")
		if err := r.addPeople(ctx); err != nil {
			return err
		}
	}
	if err := r.importConversations(ctx); err != nil {
		return err
	}
	if r.DryRun || r.SignIn != ByLink {
		return nil
	}
	r.progress("creating links")
	return r.issueLinks(ctx)
}

func (r *run) progress(activity string) {
	if r.Progress != nil {
		r.Progress(activity, r.done, r.all)
	}
}
