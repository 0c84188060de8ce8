package admin

import (
	"fmt"
	"os"
	"strings"

	"github.com/parley-chat/parley/internal/text/textfile"
)

// MinCredential is the minimum length of a credential, in bytes.
const MinCredential = 32

// CredentialFields returns the words of a line before a trailing comment. A credential that follows a name may itself
// begin with #. If the comment follows a name and has the credential, there are none.
func CredentialFields(line textfile.Line) []string {
	fields := strings.Fields(line.Text)
	if len(fields) > 2 && fields[1] == "#" && len(fields[2]) >= MinCredential {
		return nil
	}
	for i, field := range fields {
		if isCredential := i == 1 && len(field) >= MinCredential; field[0] == '#' && !isCredential {
			return fields[:i]
		}
	}
	return fields
}

// CredentialFromEnvironment returns the credential that commands send to admin listeners, or "". It is not a flag,
// because all users of a machine can see the arguments of processes.
func CredentialFromEnvironment() (string, error) {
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
		fields = CredentialFields(lines[0])
	} else if len(fields) > 1 {
		return ""
	}
	if len(fields) == 0 {
		return ""
	}
	return fields[len(fields)-1] // after the name
}

// OpenPaths need no credential on the node's own machine. They describe nodes and latencies, and no user or room.
var OpenPaths = []string{StatusPath, RegionsPath, ProcessesPath, MeasurementsPath, ReportPath}

// ReadOnlyCredential is the response to a request that needs full access.
//
//nolint:gosec // a message
const ReadOnlyCredential = "this credential is read-only: want one from admin.credentials_file"
