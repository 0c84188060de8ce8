package accounts_test

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// testKey is the signing key with a name.
type testKey string

func (k testKey) private() ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(k))
	return ed25519.NewKeyFromSeed(seed[:])
}

func (k testKey) String() string {
	return base64.RawURLEncoding.EncodeToString(k.private()[ed25519.SeedSize:])
}

// sign returns a record of ann under the key "root". more has further fields.
func (k testKey) sign(kind, more string) string {
	encode := base64.RawURLEncoding.EncodeToString
	payload := fmt.Sprintf(`{"t":%q,"user":"ann","root":%q,"by":%q,"ts":1,%s}`, kind, testKey("root"), k, more)
	signed := encode([]byte(`{"alg":"EdDSA"}`)) + "." + encode([]byte(payload))
	return signed + "." + encode(ed25519.Sign(k.private(), []byte(signed)))
}

func (k testKey) approve(device testKey) string {
	return k.sign("approve", fmt.Sprintf(`"device":%q`, device))
}

func (k testKey) revoke(device testKey, keeps int) string {
	ids := strings.TrimSuffix(strings.Repeat(fmt.Sprintf("%q, ", k), keeps), ", ")
	return k.sign("revoke", fmt.Sprintf(`"device":%q,"keeps":[%s],"receipts":1`, device, ids))
}

// eraseRecords stores batches of ann's records, each later than the one before, and erases her twice. It returns the
// records that remain.
func eraseRecords(t *testing.T, batches ...[]string) (texts []string, err error) {
	shards := regiontest.Open(t, 1, nil)
	for _, batch := range batches {
		add := &logpb.AddRecords{User: "ann"}
		for _, text := range batch {
			record := &logpb.SignedRecord{Text: text, OutlastsErasure: accounts.MayOutlastErasure(text)}
			add.Records = append(add.Records, record)
		}
		regiontest.Execute(t, shards[0], &logpb.Command{AddRecords: add})
		regiontest.Execute(t, shards[0], &logpb.Command{EraseRecords: "ann"}) // as an earlier release has left them
	}
	r := region.New("aa", shards, nil)
	for range 2 {
		_, err = r.Eraser.Erase(t.Context(), "ann", false)
	}
	records, readErr := r.Directory.SignedRecords(t.Context(), "ann")
	require.NoError(t, readErr)
	for _, record := range records {
		texts = append(texts, record.GetText())
	}
	return texts, err
}

func TestErasureKeepsOnlyPlainRecordsAboutKeys(t *testing.T) {
	const root, laptop, phone, stranger testKey = "root", "laptop", "phone", "stranger"
	needed := []string{
		root.sign("root", fmt.Sprintf(`"n":2,"recovery":"age1%058d","vault":"AAAA","after":[%q]`, 0, stranger)),
		root.approve(laptop), laptop.approve(phone), laptop.revoke(phone, 2),
	}
	unsigned := root.approve("other")
	junk := []string{
		laptop.sign("request", `"name":"Ann's laptop"`),
		root.sign("root", `"note":"a diary"`),
		root.sign("root", `"vault":"a diary","vault":"AAAA"`),
		root.sign("root", fmt.Sprintf(`"vault":"%02000d"`, 0)),
		laptop.sign("root", `"n":3`),
		laptop.sign("approve", `"device":"a diary"`),
		unsigned[:strings.LastIndex(unsigned, ".")+1] + "a-diary",
		stranger.revoke(laptop, 0),
	}
	kept, err := eraseRecords(t, append(junk, needed...))
	require.NoError(t, err)
	require.ElementsMatch(t, needed, kept)
}

func TestErasureKeepsTheOldestRecordsAndRevivesNoDevice(t *testing.T) {
	const root, laptop, stolen, phone testKey = "root", "laptop", "stolen", "phone"
	oldest := []string{root.sign("root", `"n":1`), root.approve(laptop)}
	var junk []string
	for i := range 400 {
		junk = append(junk, stolen.approve(testKey(fmt.Sprint(i))))
	}
	before := []string{laptop.approve(stolen)}
	kept, err := eraseRecords(t, oldest, before, junk)
	require.NoError(t, err)
	require.Subset(t, kept, append(before, oldest...))
	require.InDelta(t, state.MaxKeptBytes-250, len(strings.Join(kept, "")), 250)

	after := []string{root.approve(phone), phone.revoke(stolen, 0)}
	kept, err = eraseRecords(t, oldest, before, junk, after)
	require.NoError(t, err)
	require.ElementsMatch(t, oldest, kept)
}

func TestDroppedRevokeRevivesNoneOfItsDevices(t *testing.T) {
	const root, laptop, phone, browser testKey = "root", "laptop", "phone", "browser"
	unaffected := []string{root.sign("root", `"n":1`), root.approve(laptop)}
	revoke := laptop.sign("revoke", fmt.Sprintf(`"device":%q,"also":[%q],"note":"a diary"`, phone, browser))
	kept, err := eraseRecords(t, unaffected, []string{root.approve(phone), root.approve(browser), revoke})
	require.NoError(t, err)
	require.ElementsMatch(t, unaffected, kept)
}

func TestErasureKeepsTheLatestRootAndDestroysNoRoom(t *testing.T) {
	const root, laptop testKey = "root", "laptop"
	var records []*logpb.SignedRecord
	add := func(text string) {
		records = append(records, &logpb.SignedRecord{Text: text, Ts: int64(len(records))})
	}
	add(root.sign("root", `"n":1`))
	add(root.approve(laptop))
	signers := accounts.RoomSigners{Creators: []string{laptop.String()}}
	for i := range 400 {
		browser := testKey(fmt.Sprint(i))
		add(root.approve(browser))
		signers.Others = append(signers.Others, browser.String())
	}
	add(root.sign("root", fmt.Sprintf(`"n":2,"vault":"%0500d"`, 0)))
	kept, err := accounts.KeyRecordsOf("ann", records).Kept(signers)
	require.NoError(t, err)
	require.Same(t, records[len(records)-1], kept[len(kept)-1])

	for i := range 3 {
		add(laptop.revoke(laptop, 900-i))
	}
	_, err = accounts.KeyRecordsOf("ann", records).Kept(signers)
	require.ErrorIs(t, err, accounts.ErrKeysRemain)
}
