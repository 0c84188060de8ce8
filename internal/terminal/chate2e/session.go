package chate2e

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/client/e2e"
)

// Config configures a Session.
type Config struct {
	// Dir has the keys for one server: see DefaultDir. Without it, encrypted conversations can't be used.
	Dir string
	// Prefix is what the user enters before a command, such as "/encryption".
	Prefix string
	// IsScript means that nobody can answer a question. A removal then reports who stays, instead of asking first.
	IsScript bool
	// Changed is called after keys, devices or members may have changed. news is for the user, or "". It is optional.
	Changed func(news string)
}

// Session is the encryption of one client.
type Session struct {
	cfg    Config
	client *client.Client

	lock     chan struct{} // guards the next two; a channel, so that waiting for it can be canceled
	opened   *e2e.Device
	isClosed bool

	// These belong to the device's goroutine.
	status    e2e.DeviceInfo
	announced map[string]bool // devices that wait for approval, by ID
}

// New returns the session of a client. Close it before the client.
func New(c *client.Client, cfg Config) *Session {
	return &Session{
		cfg:       cfg,
		client:    c,
		lock:      make(chan struct{}, 1),
		announced: make(map[string]bool),
	}
}

// DefaultDir returns the current user's directory for the keys for a server, or "" if they have no home directory.
func DefaultDir(server string) string {
	dir, err := os.UserConfigDir()
	u, errURL := url.Parse(server)
	if err != nil || errURL != nil {
		return ""
	}
	name := u.Scheme + "://" + strings.ToLower(u.Host) + strings.TrimRight(u.Path, "/")
	return filepath.Join(dir, "parley", "keys", url.QueryEscape(name))
}

// userDir returns the directory for a user's keys. The hash keeps names such as "..", and those that differ only in
// case, apart on every file system.
func userDir(dir, user string) string {
	sum := sha256.Sum256([]byte(user))
	return filepath.Join(dir, fmt.Sprintf("%s-%x", url.QueryEscape(user), sum[:4]))
}

func isUsedBy(dir, user string) bool {
	_, err := os.Stat(userDir(dir, user))
	return dir != "" && err == nil
}

// Start begins to report changes, if the user has used encryption on this machine. Errors recur where they matter.
func (s *Session) Start(ctx context.Context) {
	if welcome, err := s.client.Connected(ctx); err == nil && isUsedBy(s.cfg.Dir, welcome.User) {
		_, _ = s.device(ctx)
	}
}

// Close ends the calls of Config.Changed. Cancel the contexts of running methods first.
func (s *Session) Close() {
	s.lock <- struct{}{}
	d := s.opened
	s.isClosed = true
	<-s.lock
	if d != nil {
		d.Close()
	}
}

// device opens the device on first use. A failure isn't remembered, because it may be temporary.
func (s *Session) device(ctx context.Context) (*e2e.Device, error) {
	select {
	case s.lock <- struct{}{}:
		defer func() { <-s.lock }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	switch {
	case s.isClosed:
		return nil, client.ErrClosed
	case s.opened != nil:
		return s.opened, nil
	case s.cfg.Dir == "":
		return nil, userError("Encryption needs a home directory for your keys. Set HOME and try again.")
	}

	welcome, err := s.client.Connected(ctx)
	if err != nil {
		return nil, err
	}

	cfg := e2e.Config{Dir: userDir(s.cfg.Dir, welcome.User), Name: "parley chat"}
	if host, err := os.Hostname(); err == nil {
		cfg.Name = fmt.Sprintf("parley chat on %.28s", host)
	}
	if s.cfg.Changed != nil {
		cfg.Changed = func() { s.cfg.Changed(s.news()) }
	}

	d, err := e2e.New(ctx, s.client, cfg)
	if err != nil {
		return nil, err
	}
	s.opened = d
	return d, nil
}

// userError is an error that is written for chat users, in whole sentences.
type userError string

func (e userError) Error() string { return string(e) }

// use returns the sentence that names a command.
func (s *Session) use(purpose string, words ...string) string {
	return "To " + purpose + ", use " + strings.Join(append([]string{s.cfg.Prefix}, words...), " ") + "."
}

// explain adds the command that resolves an error, if there is one.
func (s *Session) explain(err error) error {
	failure, ok := errors.AsType[*e2e.Error](err)
	if !ok {
		return err
	}

	var hint string
	switch failure.Code {
	case e2e.CodeNoDevice, e2e.CodeNotReady, e2e.CodeAlreadySetUp, e2e.CodeFormerRecoveryCode:
		hint = s.use("see how", "status")
	case e2e.CodeNotSetUp:
		hint = s.use("do that", "setup")
	case e2e.CodeKeyChanged:
		hint = s.use("do that", "verify", failure.Users[0])
	case e2e.CodeInDoubt:
		hint = s.use("review and admit them", "admit") + " " +
			s.use("send without them", "skip", strings.Join(failure.Users, " "))
	case e2e.CodeNotMember:
		hint = s.use("do that", "admit", "USER")
	default:
		return err
	}

	return fmt.Errorf("%w %s", err, hint)
}
