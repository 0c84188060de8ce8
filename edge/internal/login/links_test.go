package login

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLinksUseLocalhostWherePasskeysNeedIt(t *testing.T) {
	t.Parallel()
	local := &Config{PasskeyDomain: "localhost"}
	for url, want := range map[string]string{
		"http://127.0.0.1:8080":         "http://localhost:8080",
		"http://[::1]":                  "http://localhost",
		"https://127.0.0.1.example.net": "https://127.0.0.1.example.net",
	} {
		assert.Equal(t, want, local.PageURL(url))
		assert.Equal(t, url, new(Config).PageURL(url))
	}
}
