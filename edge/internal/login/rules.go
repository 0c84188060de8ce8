package login

import (
	"regexp"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
)

const (
	// minPassword is what NIST SP 800-63B requires of a password that is the only factor, in code points.
	minPassword = 15
	maxPassword = 256
	// minGuesses is where zxcvbn considers a password safe from online attacks.
	minGuesses = 1e8
)

// namePattern leaves out colons, which mark bots, and @, so that nobody registers the address under which someone else
// would sign in through single sign-on.
var namePattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{1,31}$`)

// newName returns the name of a new account, in lower case.
func newName(text string) (string, error) {
	text = strings.TrimSpace(text)
	if !namePattern.MatchString(text) {
		return "", refuse(coded.BadRequest, "user", sentence.UsernameInvalid)
	}
	return strings.ToLower(text), nil
}

// checkNewPassword refuses a password that is too short, too long or easy to guess. It has no rules about kinds of
// characters. context has words that an attacker would try, such as the user's name.
func checkNewPassword(password string, context ...string) error {
	letters := []rune(norm.NFKC.String(password))
	switch {
	case len(letters) < minPassword:
		return refuse(coded.BadRequest, "password",
			sentence.PasswordTooShort(minPassword))
	case len(letters) > maxPassword:
		return refuse(coded.BadRequest, "password", sentence.PasswordTooLong(maxPassword))
	}

	if estimateGuesses(string(letters), append(context, "parley")) < minGuesses {
		return refuse(coded.BadRequest, "password", sentence.PasswordTooEasy)
	}
	return nil
}
