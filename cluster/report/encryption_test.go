package report

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/keyring"
)

// Node b hasn't noticed the change from key 1 to key 2, which it lacks, so its count of the backups is out of date.
func TestEncryptionCombinesTheCountsForTheLatestPrimaryKey(t *testing.T) {
	part := func(number int, primary keyring.ID, counts keyring.Counts, err error) []keyring.PartProgress {
		return []keyring.PartProgress{{Part: number, Primary: primary, Counts: counts, IsSettled: true, Err: err}}
	}
	reports := map[string]*reportpb.Node{"old": {}}
	assert.Nil(t, encryptionOf(reports))
	for name, e := range map[string]NodeEncryption{
		"a": {
			Keys:  []keyring.ID{2, 1, 3},
			InUse: &logpb.KeysInUse{Revision: 2, Primary: 2, Previous: []uint32{1}},
			Stores: []keyring.Progress{
				{Store: "backups", Parts: 1},
				{Store: "files", Parts: 2, Led: part(0, 2, keyring.Counts{2: 5, 3: 0}, nil)},
			},
		},
		"b": {
			Keys:  []keyring.ID{4, 1},
			InUse: &logpb.KeysInUse{Revision: 1, Primary: 1},
			Stores: []keyring.Progress{
				{Store: "backups", Parts: 1, Led: part(0, 1, keyring.Counts{}, nil)},
				{Store: "files", Parts: 2, Led: part(1, 2, keyring.Counts{2: 1, 0: 7}, errors.New("timeout"))},
			},
		},
	} {
		reports[name] = &reportpb.Node{Encryption: encodeEncryption(e)}
	}
	e := encryptionOf(reports)
	assert.False(t, e.IsDrained(1))
	text, err := json.Marshal(e)
	require.NoError(t, err)
	assert.JSONEq(t, `{"primary": "00000002", "done": false,
		"keys": [
			{"id": "00000002", "state": "primary", "missing_on": ["b"]},
			{"id": "plaintext", "state": "in use"},
			{"id": "00000001", "state": "in use"},
			{"id": "00000004", "state": "pending"},
			{"id": "00000003", "state": "unused"}],
		"stores": [
			{"store": "backups", "objects": null, "settled": false},
			{"store": "files", "objects": {"00000002": 6, "plaintext": 7}, "settled": true, "why": "timeout"}]}`,
		string(text))
}
