package auth_test

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
)

var (
	now    = time.Unix(1_800_000_000, 0)
	first  = auth.Key{ID: "first", Secret: []byte(strings.Repeat("a", 32))}
	second = auth.Key{ID: "second", Secret: []byte(strings.Repeat("b", 32))}
)

// verifier accepts the keys given, at a time.
func verifier(t testing.TB, at time.Time, keys ...auth.Key) *auth.Verifier {
	t.Helper()
	v, err := auth.New(auth.Config{Keys: keys, Leeway: 30 * time.Second, Now: func() time.Time { return at }})
	require.NoError(t, err)
	return v
}

// sign makes a token that is good for an hour, with changes to its header and claims: nil
// takes one away.
func sign(t testing.TB, method jwt.SigningMethod, secret any, header, claims map[string]any) string {
	t.Helper()
	token := jwt.NewWithClaims(method, jwt.MapClaims{"sub": "alice", "exp": now.Add(time.Hour).Unix()})
	change := func(in, changes map[string]any) {
		for name, value := range changes {
			if value == nil {
				delete(in, name)
			} else {
				in[name] = value
			}
		}
	}
	change(token.Header, header)
	change(token.Claims.(jwt.MapClaims), claims)
	signed, err := token.SignedString(secret)
	require.NoError(t, err)
	return signed
}

func TestIssuedTokenIsAccepted(t *testing.T) {
	unnamed := auth.Key{Secret: second.Secret}
	expires := now.Add(time.Hour)
	for name, c := range map[string]struct {
		with   auth.Key
		accept []auth.Key
	}{
		"one key":                        {first, []auth.Key{first}},
		"the second of two":              {second, []auth.Key{first, second}},
		"no kid, keys with ids":          {unnamed, []auth.Key{first, second}},
		"a kid, and no key has an id":    {second, []auth.Key{{Secret: first.Secret}, unnamed}},
		"no kid, one key without an id":  {unnamed, []auth.Key{first, unnamed}},
		"a kid, beside a key without id": {first, []auth.Key{unnamed, first}},
	} {
		t.Run(name, func(t *testing.T) {
			token, err := auth.Issue(c.with, "alice", "eu-west", expires)
			require.NoError(t, err)
			identity, err := verifier(t, now, c.accept...).Verify(token)
			require.NoError(t, err)
			require.Equal(t, "alice", identity.User)
			require.Equal(t, "eu-west", identity.Home)
			require.Equal(t, expires.Add(30*time.Second).Unix(), identity.Expires.Unix())
		})
	}
	token, err := auth.Issue(first, "alice", "", expires)
	require.NoError(t, err)
	identity, err := verifier(t, now, first).Verify(token)
	require.NoError(t, err)
	require.Empty(t, identity.Home)
}

// A token is good from its nbf to its exp, and as long as the leeway more at both ends.
func TestClocksMayDiffer(t *testing.T) {
	token := sign(t, jwt.SigningMethodHS256, first.Secret, nil, map[string]any{"nbf": now.Unix()})
	expires := now.Add(time.Hour)
	for _, at := range []time.Time{now.Add(-30 * time.Second), expires.Add(29 * time.Second)} {
		_, err := verifier(t, at, first).Verify(token)
		require.NoError(t, err)
	}
	_, err := verifier(t, now.Add(-31*time.Second), first).Verify(token)
	require.ErrorIs(t, err, auth.ErrInvalid)
	require.ErrorContains(t, err, "nbf")

	identity, err := verifier(t, now, first).Verify(token)
	require.NoError(t, err)
	_, err = verifier(t, identity.Expires.Add(-time.Nanosecond), first).Verify(token)
	require.NoError(t, err)
	_, err = verifier(t, identity.Expires, first).Verify(token)
	require.ErrorIs(t, err, auth.ErrExpired)
}

// With a limit of an hour, a token may expire an hour after its issue by the issuer's clock, which may be ahead by the leeway.
func TestTokensThatLiveTooLongAreRefused(t *testing.T) {
	v, err := auth.New(auth.Config{Keys: []auth.Key{first}, Leeway: 30 * time.Second, MaxLife: time.Hour, Now: func() time.Time { return now }})
	require.NoError(t, err)
	const unknown = time.Duration(-1 << 62)
	for _, c := range []struct {
		issued, expires time.Duration // from now
		good            bool
	}{
		{0, time.Hour, true},
		{0, time.Hour + time.Second, false},
		{-30 * time.Minute, 30 * time.Minute, true},
		{-30 * time.Minute, 31 * time.Minute, false},
		{10 * time.Second, time.Hour + 10*time.Second, true},
		{10 * time.Second, time.Hour + 11*time.Second, false},
		{24 * time.Hour, 25 * time.Hour, false},
		{unknown, time.Hour + 30*time.Second, true},
		{unknown, time.Hour + 31*time.Second, false},
	} {
		claims := map[string]any{"exp": now.Add(c.expires).Unix()}
		if c.issued != unknown {
			claims["iat"] = now.Add(c.issued).Unix()
		}
		_, err := v.Verify(sign(t, jwt.SigningMethodHS256, first.Secret, nil, claims))
		if c.good {
			require.NoError(t, err, "%+v", c)
		} else {
			require.ErrorContains(t, err, "want at most 1h0m0s", "%+v", c)
		}
	}
}

func TestInvalidTokensAreRefused(t *testing.T) {
	claims := func(changes map[string]any) string {
		return sign(t, jwt.SigningMethodHS256, first.Secret, nil, changes)
	}
	header := func(changes map[string]any) string {
		return sign(t, jwt.SigningMethodHS256, first.Secret, changes, nil)
	}
	none := func(alg string) string {
		return sign(t, jwt.SigningMethodNone, jwt.UnsafeAllowNoneSignatureType, map[string]any{"alg": alg}, nil)
	}
	good := claims(nil)
	parts := strings.Split(good, ".")
	mallory := strings.Split(claims(map[string]any{"sub": "mallory"}), ".")

	v := verifier(t, now, first, second)
	_, err := v.Verify(good)
	require.NoError(t, err, "what the others are made from")

	const signature, form = "invalid signature", "separated by dots"
	for name, c := range map[string]struct{ token, reason string }{
		"empty":               {"", form},
		"no token":            {"hello", form},
		"four parts":          {good + ".x", form},
		"padded":              {good + "=", form},
		"too long":            {strings.Repeat("a", 16<<10+1), "want at most 16384"},
		"alg none":            {none("none"), signature},
		"alg None":            {none("None"), signature},
		"alg missing":         {header(map[string]any{"alg": nil}), signature},
		"alg HS512":           {sign(t, jwt.SigningMethodHS512, first.Secret, nil, nil), signature},
		"another secret":      {sign(t, jwt.SigningMethodHS256, []byte(strings.Repeat("c", 32)), nil, nil), signature},
		"an empty secret":     {sign(t, jwt.SigningMethodHS256, []byte{}, nil, nil), signature},
		"no signature":        {parts[0] + "." + parts[1] + ".", signature},
		"another's claims":    {parts[0] + "." + mallory[1] + "." + parts[2], signature},
		"kid of another key":  {header(map[string]any{"kid": "second"}), signature},
		"kid of no key":       {header(map[string]any{"kid": "third"}), signature},
		"kid empty":           {header(map[string]any{"kid": ""}), signature},
		"kid no text":         {header(map[string]any{"kid": []string{"first"}}), signature},
		"crit":                {header(map[string]any{"crit": []string{"b64"}}), "crit: "},
		"exp missing":         {claims(map[string]any{"exp": nil}), "exp: missing"},
		"exp no number":       {claims(map[string]any{"exp": "tomorrow"}), "exp"},
		"sub missing":         {claims(map[string]any{"sub": nil}), "sub: "},
		"SUB for sub":         {claims(map[string]any{"sub": nil, "SUB": "alice"}), "sub: "},
		"sub no text":         {claims(map[string]any{"sub": 7}), "sub: "},
		"sub no user's name":  {claims(map[string]any{"sub": "al ice"}), "sub: "},
		"home no text":        {claims(map[string]any{"home": 7}), "home: "},
		"home no region name": {claims(map[string]any{"home": "Europe"}), "home: "},
	} {
		t.Run(name, func(t *testing.T) {
			identity, err := v.Verify(c.token)
			require.ErrorIs(t, err, auth.ErrInvalid)
			require.ErrorContains(t, err, c.reason)
			require.NotContains(t, err.Error(), parts[2])
			require.Zero(t, identity)
		})
	}
}

func TestNewRejectsInvalidKeys(t *testing.T) {
	for want, keys := range map[string][]auth.Key{
		"no key": nil,
		`key "k": secret of 31 bytes: want at least 32`: {{ID: "k", Secret: make([]byte, 31)}},
		`duplicate key ID "first"`:                      {first, second, first},
	} {
		_, err := auth.New(auth.Config{Keys: keys})
		require.ErrorContains(t, err, want)
	}
}

func TestIssueRejectsInvalidClaims(t *testing.T) {
	for want, issue := range map[string]func() (string, error){
		"want at least 32": func() (string, error) { return auth.Issue(auth.Key{}, "alice", "", now) },
		`user "al ice"`:    func() (string, error) { return auth.Issue(first, "al ice", "", now) },
		"home: ":           func() (string, error) { return auth.Issue(first, "alice", "Europe", now) },
	} {
		_, err := issue()
		require.ErrorContains(t, err, want)
	}
}

func TestReadSecretDropsOneLineEnding(t *testing.T) {
	secret := strings.Repeat("s", 32)
	file := filepath.Join(t.TempDir(), "secret")
	for text, want := range map[string]string{
		secret:              secret,
		secret + "\n":       secret,
		secret + "\r\n":     secret,
		secret + "\n\n":     secret + "\n",
		secret + "\r":       secret + "\r",
		"\n" + secret:       "\n" + secret,
		secret + "\xff\x00": secret + "\xff\x00",
	} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		got, err := auth.ReadSecret(file)
		require.NoError(t, err)
		require.Equal(t, want, string(got))
	}
	require.NoError(t, os.WriteFile(file, []byte(secret[:31]+"\n"), 0o600))
	_, err := auth.ReadSecret(file)
	require.ErrorContains(t, err, file+" has 31 bytes: want at least 32")
	_, err = auth.ReadSecret(file + ".no")
	require.ErrorIs(t, err, os.ErrNotExist)
	require.ErrorContains(t, err, file+".no")
}

// Whatever an editor or a shell has made of a secret file, tokens of an issuer with the same text are accepted, and so are those that were
// signed with the bytes of the file.
func TestSecretFileIsReadAsItsText(t *testing.T) {
	secret := strings.Repeat("s", 32)
	wide := func(text string) string { return strings.Join(strings.Split(text, ""), "\x00") + "\x00" }
	file := filepath.Join(t.TempDir(), "secret")
	for name, text := range map[string]string{
		"mark": "\ufeff" + secret + "\r\n", "UTF-16": "\xff\xfe" + wide(secret+"\r\n"), "empty lines": secret + "\n\n", "spaces": " " + secret + "  \n",
	} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		for _, id := range []string{"", "k1"} {
			key, err := auth.ReadKey(id, file)
			require.NoError(t, err, name)
			v := verifier(t, now, key, second)
			bytes := strings.TrimSuffix(strings.TrimSuffix(text, "\n"), "\r")
			for _, signs := range []string{secret, bytes, string(key.Secret)} {
				_, err = v.Verify(sign(t, jwt.SigningMethodHS256, []byte(signs), map[string]any{"kid": id}, nil))
				if id == "" {
					_, err = v.Verify(sign(t, jwt.SigningMethodHS256, []byte(signs), nil, nil))
				}
				require.NoError(t, err, "%s: signed with %q", name, signs)
			}
			_, err = v.Verify(sign(t, jwt.SigningMethodHS256, []byte(secret[1:]+"x"), nil, nil))
			require.ErrorIs(t, err, auth.ErrInvalid)
		}
	}
}

func TestSecretIsNotPrinted(t *testing.T) {
	require.NotContains(t, fmt.Sprintf("%v %+v %#v %s", first, first, []auth.Key{first}, first), "aaa")
}

// Whatever a client sends as its token, it is refused as long as the secret is not known.
func FuzzVerify(f *testing.F) {
	v := verifier(f, now, first)
	f.Add(sign(f, jwt.SigningMethodHS256, second.Secret, nil, nil))
	f.Add(sign(f, jwt.SigningMethodNone, jwt.UnsafeAllowNoneSignatureType, nil, nil))
	f.Add(sign(f, jwt.SigningMethodHS256, first.Secret, map[string]any{"kid": []int{1}, "crit": 1}, nil))
	f.Add(sign(f, jwt.SigningMethodHS256, first.Secret, nil, map[string]any{"exp": -1e300, "nbf": 1e300}))
	null := base64.RawURLEncoding.EncodeToString([]byte("null"))
	f.Add(null + "." + null + "." + null)
	f.Fuzz(func(t *testing.T, token string) {
		identity, err := v.Verify(token)
		require.Error(t, err)
		require.Zero(t, identity)
	})
}

func TestTokenHasTheRoleOfTheKeyThatSignedIt(t *testing.T) {
	service, participant := first, second
	service.Role, participant.Role = auth.RoleService, auth.RoleParticipant
	participant.Alternatives = [][]byte{[]byte(strings.Repeat("c", 32))}
	ordinary := auth.Key{Secret: []byte(strings.Repeat("d", 32))}
	v := verifier(t, now, service, participant, ordinary)
	for name, c := range map[string]struct {
		secret         []byte
		header, claims map[string]any
		want           auth.Role
	}{
		"without a key ID":  {secret: service.Secret, want: auth.RoleService},
		"with a key ID":     {secret: participant.Secret, header: map[string]any{"kid": "second"}, want: "participant"},
		"by an alternative": {secret: participant.Alternatives[0], want: auth.RoleParticipant},
		"despite a claim":   {secret: participant.Secret, claims: map[string]any{"role": "service"}, want: "participant"},
		"none":              {secret: ordinary.Secret, claims: map[string]any{"role": "service"}},
	} {
		identity, err := v.Verify(sign(t, jwt.SigningMethodHS256, c.secret, c.header, c.claims))
		require.NoError(t, err, name)
		require.Equal(t, c.want, identity.Role, name)
	}
	_, err := v.Verify(sign(t, jwt.SigningMethodHS256, participant.Secret, map[string]any{"kid": "first"}, nil))
	require.ErrorIs(t, err, auth.ErrInvalid, "another key's ID")
}

func TestRolesNeedTheirOwnSecrets(t *testing.T) {
	participant := auth.Key{Secret: second.Secret, Alternatives: [][]byte{first.Secret}, Role: auth.RoleParticipant}
	_, err := auth.New(auth.Config{Keys: []auth.Key{first, participant}})
	require.ErrorContains(t, err, "keys 0 and 1 have the same secret")
	_, err = auth.New(auth.Config{Keys: []auth.Key{{Secret: first.Secret, Role: "admin"}}})
	require.ErrorContains(t, err, `role "admin": want participant, service or none`)
}
