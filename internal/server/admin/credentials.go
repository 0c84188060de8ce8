package admin

import (
	"bytes"
	"crypto/subtle"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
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

// minCredential is the minimum length of a credential, in bytes.
const minCredential = 32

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
		fields := credentialFields(line)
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

		if len(fields) > 2 || len(c.secret) < minCredential {
			return nil, fmt.Errorf(`%s: want "CREDENTIAL" or "NAME CREDENTIAL", with a credential of at least %d `+
				`bytes; generate one with "openssl rand -hex 32"`, c.line, minCredential)
		}
		all = append(all, c)
	}

	return all, nil
}

// credentialFields returns the words of a line before a trailing comment. A credential that follows a name may itself
// begin with #. If the comment follows a name and has the credential, there are none.
func credentialFields(line textfile.Line) []string {
	fields := strings.Fields(line.Text)
	if len(fields) > 2 && fields[1] == "#" && len(fields[2]) >= minCredential {
		return nil
	}
	for i, field := range fields {
		if isCredential := i == 1 && len(field) >= minCredential; field[0] == '#' && !isCredential {
			return fields[:i]
		}
	}
	return fields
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

// credentialFromEnvironment returns the credential that commands send to admin listeners, or "". It is not a flag,
// because all users of a machine can see the arguments of processes.
func credentialFromEnvironment() (string, error) {
	text, file := os.Getenv("PARLEY_CREDENTIAL"), os.Getenv("PARLEY_CREDENTIAL_FILE")
	if text != "" || file == "" {
		return firstCredential(text), nil
	}
	content, err := textfile.Read(file)
	if err != nil {
		return "", fmt.Errorf("PARLEY_CREDENTIAL_FILE: %w", err)
	}
	secret := firstCredential(string(content))
	if secret == "" {
		return "", fmt.Errorf("PARLEY_CREDENTIAL_FILE: %s is empty: want a credential", file)
	}
	return secret, nil
}

// firstCredential returns the first credential in a text, or "". A single word is one even if it begins with #.
func firstCredential(text string) string {
	fields := strings.Fields(text)
	if lines := textfile.Lines(text); len(lines) > 0 {
		fields = credentialFields(lines[0])
	} else if len(fields) > 1 {
		return ""
	}
	if len(fields) == 0 {
		return ""
	}
	return fields[len(fields)-1] // after the name
}
