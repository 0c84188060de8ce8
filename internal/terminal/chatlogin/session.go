package chatlogin

import (
	"encoding/json"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"github.com/parley-chat/parley/internal/util/atomicfile"
)

// session is the server's response to a sign-in, and the content of a session file.
type session struct {
	User  string `json:"user"`
	Token string `json:"token"`
}

// DefaultDir returns the directory for the sessions of the current user, or "" if they have no home directory.
func DefaultDir() string {
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "parley", "sessions")
}

// file returns the path of the session file. Its name includes the scheme, so that a token from an https URL is never
// sent unencrypted.
func (l *Login) file() string { return filepath.Join(l.cfg.Dir, url.QueryEscape(l.server.String())) }

// load returns the remembered session, or ErrSignedOut.
func (l *Login) load() (s session, err error) {
	if l.cfg.Dir == "" {
		return s, ErrSignedOut
	}
	content, err := os.ReadFile(l.file())
	if errors.Is(err, fs.ErrNotExist) || (err == nil && (json.Unmarshal(content, &s) != nil || s.Token == "")) {
		return s, ErrSignedOut
	}
	return s, err
}

// save replaces the session file atomically, with one that only the user can read.
func (l *Login) save(s session) error {
	if l.cfg.Dir == "" {
		return errors.New("HOME is not set")
	}
	if err := os.MkdirAll(l.cfg.Dir, 0o700); err != nil {
		return err
	}
	return atomicfile.WriteOutput(l.file(), func(f *os.File) error { return json.NewEncoder(f).Encode(s) })
}
