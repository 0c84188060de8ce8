package adminserver

import (
	"bytes"
	"crypto/subtle"
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/textfile"
)

// credential identifies the operator who sends requests to an admin listener.
type credential struct {
	name     string // of the operator, for the audit log
	secret   []byte
	readOnly bool
	line     string // its file and line number
}

// Credentials are those that a node accepts.
type Credentials struct{ all []credential }

// ReadCredentials reads the credential files in a configuration. The error has a line for each file that is invalid.
func ReadCredentials(c config.Admin) (Credentials, error) {
	var errs []error
	operators, err := readCredentials(c.CredentialsFile, false)
	if err != nil {
		errs = append(errs, fmt.Errorf("admin.credentials_file: %w", err))
	}
	readers, err := readCredentials(c.ReadCredentialsFile, true)
	if slices.ContainsFunc(readers, func(r credential) bool { return findCredential(operators, r.secret) != nil }) {
		err = errors.New("a credential is also in admin.credentials_file: want a different one for read-only access")
	}
	if err != nil {
		errs = append(errs, fmt.Errorf("admin.read_credentials_file: %w", err))
	}
	return Credentials{append(operators, readers...)}, errors.Join(errs...)
}

// readCredentials reads a file with one credential on each line, after an optional name of its operator. Without a
// file it returns none.
func readCredentials(file string, readOnly bool) ([]credential, error) {
	if file == "" {
		return nil, nil
	}

	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(text)) == 0 { // unlike a file with only comments, which revokes the last credential
		return nil, fmt.Errorf(`%s: empty: want one credential per line; generate one with "openssl rand -hex 32"`,
			file)
	}

	var all []credential
	for _, line := range textfile.Lines(string(text)) {
		fields := admin.CredentialFields(line)
		if len(fields) == 0 {
			continue
		}

		c := credential{name: "admin", secret: []byte(fields[len(fields)-1]), readOnly: readOnly}
		c.line = fmt.Sprintf("%s:%d", file, line.Number)
		if readOnly {
			c.name = "reader"
		}
		if len(fields) == 2 {
			c.name = fields[0]
		}

		if len(fields) > 2 || len(c.secret) < admin.MinCredential {
			return nil, fmt.Errorf(`%s: want "CREDENTIAL" or "NAME CREDENTIAL", with a credential of at least %d `+
				`bytes; generate one with "openssl rand -hex 32"`, c.line, admin.MinCredential)
		}
		all = append(all, c)
	}

	return all, nil
}

// findCredential returns the credential with a secret, or nil. Its running time does not depend on the content of the
// secrets.
func findCredential(all []credential, secret []byte) *credential {
	var found *credential
	for i := range all {
		if subtle.ConstantTimeCompare(all[i].secret, secret) == 1 && found == nil {
			found = &all[i]
		}
	}
	return found
}
