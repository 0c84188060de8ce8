package auth

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/text/textfile"
)

// minSecret is the minimum size of a secret for HS256: the size of its hash.
const minSecret = 32

// Role says what kind of client holds a key's tokens. The zero value is the role for ordinary users.
type Role string

const (
	// RoleParticipant is an app's customer, who takes part only in the conversations that they were added to.
	RoleParticipant Role = "participant"
	// RoleService is an app's backend. It can do what a user can, with higher rate limits.
	RoleService Role = "service"
)

// Key signs and verifies tokens.
type Key struct {
	ID     string // the kid of its tokens, or ""
	Secret []byte // at least 32 bytes
	// Alternatives are other interpretations of the secret's file: with its byte order mark, as earlier versions read
	// it, and without surrounding white space, as issuers may read it. Tokens that are signed with them are accepted
	// too.
	Alternatives [][]byte
	// Role applies to every token that the key signs. Signing doesn't need it.
	Role Role
}

// String omits the secret.
func (k Key) String() string { return fmt.Sprintf("key %q", k.ID) }

// GoString omits the secret.
func (k Key) GoString() string { return k.String() }

func (k Key) check() error {
	if len(k.Secret) < minSecret {
		return fmt.Errorf("%v: secret of %d bytes: want at least %d", k, len(k.Secret), minSecret)
	}
	if k.Role != "" && k.Role != RoleParticipant && k.Role != RoleService {
		return fmt.Errorf("%v: role %q: want %s, %s or none", k, k.Role, RoleParticipant, RoleService)
	}
	return nil
}

// secrets returns the secret and its alternatives.
func (k Key) secrets() [][]byte { return append([][]byte{k.Secret}, k.Alternatives...) }

// sharesSecretWith reports whether a token can be valid under both keys.
func (k Key) sharesSecretWith(other Key) bool {
	return slices.ContainsFunc(k.secrets(), func(secret []byte) bool {
		return slices.ContainsFunc(other.secrets(), func(theirs []byte) bool { return bytes.Equal(secret, theirs) })
	})
}

// ReadSecret reads the secret of a key from a file, without the final line break. If the file has a byte order mark
// or is in UTF-16, the secret is the same text in UTF-8.
func ReadSecret(file string) ([]byte, error) {
	k, err := ReadKey("", file)
	return k.Secret, err
}

// ReadKey reads a key whose secret is in a file, like ReadSecret.
func ReadKey(id, file string) (Key, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return Key{}, fmt.Errorf("read secret: %w", err)
	}

	k := Key{ID: id, Secret: cutLineEnd(decodeSecret(data))}
	if len(k.Secret) < minSecret {
		return Key{}, fmt.Errorf(
			`read secret: %s has %d bytes: want at least %d, for example from "openssl rand -hex 32"`,
			file, len(k.Secret), minSecret)
	}

	for _, other := range [][]byte{cutLineEnd(data), bytes.TrimSpace(k.Secret)} {
		if !bytes.Equal(other, k.Secret) && len(other) >= minSecret {
			k.Alternatives = append(k.Alternatives, other)
		}
	}

	return k, nil
}

// decodeSecret returns the text in a file as UTF-8. A secret may also be random bytes, which stay as they are, even if
// they happen to begin like a byte order mark.
func decodeSecret(data []byte) []byte {
	text := textfile.Decode(data)

	length, ascii := 0, 0
	for _, c := range string(text) {
		if c == utf8.RuneError || (unicode.IsControl(c) && c != '\n' && c != '\r' && c != '\t') {
			return data
		}
		length++
		if c < utf8.RuneSelf {
			ascii++
		}
	}

	// Random bytes are mostly valid UTF-16 too. Text of operators in UTF-16 has ASCII letters, digits or line ends.
	if isUTF16 := !bytes.HasSuffix(data, text); isUTF16 && 8*ascii < length {
		return data
	}
	return text
}

func cutLineEnd(secret []byte) []byte {
	if cut, ok := bytes.CutSuffix(secret, []byte("\n")); ok {
		return bytes.TrimSuffix(cut, []byte("\r"))
	}
	return secret
}
