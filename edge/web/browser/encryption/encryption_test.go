// Package encryption tests end-to-end encryption in the web client, with three users in three regions.
package encryption

import (
	"encoding/json"
	"flag"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestEncryptedConversations(t *testing.T) {
	slowtest.Mark(t, "check-e2e")
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	data := t.TempDir()
	output := parleytest.Start(t, "Ctrl-C", program, "dev", "--nodes", "1", "--port", "0", "--data", data)
	links := make(map[string]string)
	signIn := regexp.MustCompile(`(?m)^(\S+) in \S+\n\s*(\S+/#token=\S+)`)
	for _, match := range signIn.FindAllStringSubmatch(strings.Join(output, "\n"), -1) {
		links[match[1]] = match[2]
	}
	require.Len(t, links, 3)
	text, err := json.Marshal(links)
	require.NoError(t, err)
	browser.Run(t, "encryption.test.mjs", "PARLEY_LINKS="+string(text), "PARLEY_PICTURES="+*pictures,
		"PARLEY_PROGRAM="+program, "PARLEY_SECRET_FILE="+filepath.Join(data, "secret"))
}
