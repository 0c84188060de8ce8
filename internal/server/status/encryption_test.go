package status

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/region/keyring"
)

func TestEncryptionShowsProgressAndProblems(t *testing.T) {
	e := &report.Encryption{
		Primary: 2,
		Keys: []report.Key{
			{ID: 2, State: report.KeyPrimary, MissingOn: []string{"b"}},
			{ID: keyring.Plaintext, State: report.KeyInUse},
		},
		Stores: []report.EncryptedStore{
			{Name: "database", Objects: keyring.Counts{2: 998, keyring.Plaintext: 1}},
			{Name: "files", Objects: keyring.Counts{2: 1}, Why: "timeout"},
		},
	}
	var out strings.Builder
	printEncryption(&out, e)
	assert.Equal(t, "\nENCRYPTION KEY\tDATABASE\tFILES\tSTATE\n"+
		"00000002\t998\t1\tprimary (99% rotated)\nplaintext\t1\t0\tin use\n", out.String())

	e.Stores[0].Objects = nil
	printEncryption(&out, e)
	assert.Contains(t, out.String(), "00000002\tcounting\t1\tprimary\n")

	var l problemList
	l.addEncryption(e)
	assert.Equal(t, []Problem{
		{"b", "encryption key 00000002 is missing: add it to encryption.key_file and send SIGHUP to the node"},
		{"encryption", "cannot finish rotating the files, and will retry: timeout"},
	}, l.problems())
}
