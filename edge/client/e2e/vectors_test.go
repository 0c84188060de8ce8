package e2e

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"maps"
	"os"
	"slices"
	"testing"

	"filippo.io/age"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// vectorsFile is shared with the JavaScript client.
const vectorsFile = "testdata/vectors.json"

var update = flag.Bool("update", false, "add the scenarios that "+vectorsFile+" lacks")

type (
	vectors struct {
		Digits   []digitsVector `json:"digits"`
		Safety   []safetyVector `json:"safety"`
		Vaults   []vaultVector  `json:"vaults"`
		Files    []fileVector   `json:"files"`
		Users    []userVector   `json:"users"`
		Rooms    []roomVector   `json:"rooms"`
		Messages messageVectors `json:"messages"`
		Warnings messageVectors `json:"warnings"`
	}
	digitsVector struct {
		principal
		Device string `json:"device"`
		Code   string `json:"code"`
	}
	safetyVector struct {
		Users  [2]principal `json:"users"`
		Number string       `json:"number"`
	}
	vaultVector struct {
		Record   string `json:"record"`
		Code     string `json:"code"`
		Seed     binary `json:"seed,omitempty"`
		Identity string `json:"identity,omitempty"`
	}
	fileVector struct {
		Identity   string `json:"identity"`
		Ciphertext binary `json:"ciphertext"`
		Plaintext  binary `json:"plaintext"`
	}
	userVector struct {
		Name    string         `json:"name"`
		User    string         `json:"user"`
		Records []string       `json:"records"`
		Want    userResult     `json:"want"`
		Unwrap  []unwrapVector `json:"unwrap"`
	}
	userResult struct {
		Root       string `json:"root"`
		Active     list   `json:"active"`
		Waiting    list   `json:"waiting"`
		Revoked    list   `json:"revoked"`
		Generation string `json:"generation"`
	}
	unwrapVector struct {
		Identity   string `json:"identity"`
		Recipients list   `json:"recipients"`
		Held       list   `json:"held"`
	}
	setsVector struct {
		Conv    string              `json:"conv"`
		Users   map[string][]string `json:"users"`
		Records []string            `json:"records"`
	}
	roomVector struct {
		Name string `json:"name"`
		setsVector
		Want struct {
			Members list `json:"members"`
			Ever    list `json:"ever"`
		} `json:"want"`
	}
	messageVectors struct {
		setsVector
		Accepted map[string][]string `json:"accepted"` // in the order of acceptance
		Reader   struct {
			principal
			Identity string `json:"identity"`
		} `json:"reader"`
		Cases   []messageVector `json:"cases"`
		Signals []signalVector  `json:"signals"`
	}
	messageVector struct {
		Name       string          `json:"name"`
		Event      json.RawMessage `json:"event"`
		Summary    bool            `json:"summary,omitempty"`
		Referenced target          `json:"referenced,omitzero"`
		Want       messageResult   `json:"want,omitzero"` // with a Reason, what the failure carries
		Reason     string          `json:"reason,omitempty"`
	}
	messageResult struct {
		Text      string `json:"text"`
		Kind      string `json:"kind"` // as signed
		Ref       string `json:"ref,omitempty"`
		FormerKey bool   `json:"former_key,omitempty"`
		Warning   string `json:"warning,omitempty"`
	}
	signalVector struct {
		Name    string `json:"name"`
		From    string `json:"from"`
		Signal  string `json:"signal"`
		Payload string `json:"payload,omitempty"`
		Reason  string `json:"reason,omitempty"`
	}
)

// list is sorted, and never null in JSON.
type list []string

func listOf[T any](items []T, name func(T) string) list {
	l := list{}
	for _, item := range items {
		l = append(l, name(item))
	}
	slices.Sort(l)
	return l
}

func sorted(items ...string) list    { return listOf(items, func(s string) string { return s }) }
func recipientOf(id identity) string { return id.Recipient().String() }
func nameOf(p principal) string      { return p.User + " " + p.Root }

func codeOf(err error) string {
	if failure, ok := errors.AsType[*Error](err); ok {
		return failure.Code
	} else if err != nil {
		return err.Error()
	}
	return ""
}

func loadVectors(t *testing.T) (v vectors) {
	t.Helper()
	require.NoError(t, json.Unmarshal(must(os.ReadFile(vectorsFile)), &v))
	return v
}

// reader returns a device in a world that has the sets.
func (v setsVector) reader(t *testing.T, user string) (*testDevice, event.Conv) {
	w, conv := newWorld(t), must(event.ParseConv(v.Conv))
	for user, records := range v.Users {
		w.home.add(setID{user: user}, records...)
	}
	w.home.add(setID{conv: conv}, v.Records...)
	w.list(conv, user)
	w.wait(100 * outboxLife)
	d := w.device(user)
	d.isWatched = true
	return d, conv
}

func TestVectorsOfCodesVaultsAndFiles(t *testing.T) {
	v := loadVectors(t)
	for _, c := range v.Digits {
		assert.Equal(t, c.Code, verificationCode(c.principal, c.Device))
	}
	for _, c := range v.Safety {
		assert.Equal(t, c.Number, safetyNumber(c.Users[0], c.Users[1]))
		assert.Equal(t, c.Number, safetyNumber(c.Users[1], c.Users[0]))
	}
	for _, c := range v.Vaults {
		keys, err := openVault(parseRecord(c.Record), c.Code)
		if c.Seed == nil {
			require.Equal(t, CodeWrongRecoveryCode, codeOf(err))
			continue
		}
		require.NoError(t, err)
		assert.Equal(t, secrets{c.Seed, c.Identity}, keys.secrets())
	}
	for _, c := range v.Files {
		assert.EqualValues(t, c.Plaintext, must(decrypt(c.Ciphertext, must(age.ParseX25519Identity(c.Identity)))))
	}
}

func TestVectorsOfUsers(t *testing.T) {
	for _, c := range loadVectors(t).Users {
		t.Run(c.Name, func(t *testing.T) {
			w := newWorld(t)
			w.home.add(setID{user: c.User}, c.Records...)
			r := w.device(c.User).own()
			assert.Equal(t, c.Want, userResult{
				Root:       r.Root,
				Active:     sorted(r.devices(Ready)...),
				Waiting:    sorted(r.devices(Waiting)...),
				Revoked:    sorted(r.devices(Revoked)...),
				Generation: cmp.Or(r.best, &record{}).Recipient,
			})
			for _, u := range c.Unwrap {
				id := must(age.ParseX25519Identity(u.Identity))
				assert.Equal(t, u.Recipients, listOf(keyring(nil).unwrap(r.generations, id), recipientOf))
				assert.Equal(t, u.Held, listOf(keyring(nil).unwrap(r.shareable(), id), recipientOf))
			}
		})
	}
}

func TestVectorsOfRooms(t *testing.T) {
	for _, c := range loadVectors(t).Rooms {
		t.Run(c.Name, func(t *testing.T) {
			d, conv := c.reader(t, "observer")
			m := must(d.load(t.Context(), always, conv)).room
			assert.Equal(t, c.Want.Members, listOf(slices.Collect(maps.Keys(m.members)), nameOf))
			assert.Equal(t, c.Want.Ever, listOf(slices.Collect(maps.Keys(m.ever)), nameOf))
		})
	}
}

func TestVectorsOfMessages(t *testing.T) { loadVectors(t).Messages.check(t) }
func TestVectorsOfWarnings(t *testing.T) { loadVectors(t).Warnings.check(t) }

func (v messageVectors) check(t *testing.T) {
	d, conv := v.reader(t, v.Reader.User)
	for user, roots := range v.Accepted {
		must(d.save(setID{user: user}, nil, roots...))
	}
	keys := newKeyPair(v.Reader.principal)
	keys.identity = must(age.ParseX25519Identity(v.Reader.Identity))
	require.NoError(t, d.store.saveKeys(keys))
	for _, c := range v.Cases {
		e := must(wire.DecodeServer(c.Event)).(*wire.Event).Event
		d.opened.Purge()
		d.opened.Add(eventKey{conv, e.Ref}, c.Referenced)
		m, err := d.openEvent(t.Context(), e, c.Summary)
		assert.Equal(t, c.Reason, codeOf(err), c.Name)
		if failure, ok := errors.AsType[*Error](err); ok {
			m = failure.Message
		}
		var got messageResult
		if m != nil {
			got = messageResult{m.Event.Text, m.Event.Kind, m.Event.Ref.String(), m.FormerKey, m.Warning}
			if m.IsEdited {
				got.Kind = event.KindEdit
			}
		}
		assert.Equal(t, c.Want, got, c.Name)
	}
	for _, c := range v.Signals {
		payload, err := d.VerifySignal(t.Context(), conv, c.From, c.Signal)
		assert.Equal(t, c.Reason, codeOf(err), c.Name)
		assert.Equal(t, c.Payload, payload, c.Name)
	}
}
