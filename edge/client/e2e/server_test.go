package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// tester is a *testing.T, a *testing.B or a *rapid.T.
type tester interface {
	require.TestingT
	Helper()
	Cleanup(func())
	Context() context.Context
}

// world is a deployment without any checks of its own, whose state tests change at will.
type world struct {
	t       tester
	clock   int64
	home    *region
	files   map[string][]byte
	reports []string
	seq     uint64

	keptInvitations []bool // what each removal and ban has asked for
}

// region is what one side of a partition knows.
type region struct {
	sets    map[setID][]string // sorted
	members map[event.Conv]map[string]membership
	quota   int            // records in a user's set; 0 for any number
	spent   map[string]int // of each user's reserve
	meter   *meter         // limits bytes too; may be nil
	events  []*event.Event
}

type membership struct {
	isListed bool
	ts       int64
}

func newWorld(t tester) *world {
	return &world{t: t, clock: 1_800_000_000_000, home: newRegion(), files: map[string][]byte{}}
}

func newRegion() *region {
	return &region{
		sets:    map[setID][]string{},
		members: map[event.Conv]map[string]membership{},
		spent:   map[string]int{},
	}
}

// fakeReserve is how many records beyond the quota a user may upload with Replace.
const fakeReserve = 20

// signOutEverywhere renews a user's reserve.
func (r *region) signOutEverywhere(user string) { delete(r.spent, user) }

// now advances at each call.
func (w *world) now() time.Time {
	w.clock++
	return time.UnixMilli(w.clock)
}

func (w *world) wait(d time.Duration) { w.clock += d.Milliseconds() }

func (r *region) add(id setID, records ...string) {
	r.sets[id] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.sets[id], records))))
}

func (r *region) inject(records ...*record) {
	for _, signed := range records {
		r.add(signed.set(), signed.jws)
	}
}

func (r *region) withhold(signed *record) {
	id := signed.set()
	r.sets[id] = slices.DeleteFunc(slices.Clone(r.sets[id]), func(jws string) bool { return jws == signed.jws })
}

func (r *region) setMember(conv event.Conv, user string, m membership) {
	if r.members[conv] == nil {
		r.members[conv] = map[string]membership{}
	}
	if m.ts > r.members[conv][user].ts {
		r.members[conv][user] = m
	}
}

// learn adds what another region knows.
func (r *region) learn(other *region) *region {
	for id, records := range other.sets {
		r.add(id, records...)
	}
	for conv, members := range other.members {
		for user, m := range members {
			r.setMember(conv, user, m)
		}
	}
	return r
}

// list makes the server list users in a conversation, as an invitation would.
func (w *world) list(conv event.Conv, users ...string) {
	for _, user := range users {
		w.home.setMember(conv, user, membership{true, w.now().UnixMilli()})
	}
}

// testDevice is a device with its connection to a region.
type testDevice struct {
	*Device
	*session
	code string // the recovery code, if it has set up the user
}

// device returns a device without keys.
func (w *world) device(user string) *testDevice {
	dir, err := os.MkdirTemp("", "e2e")
	require.NoError(w.t, err)
	w.t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return w.deviceIn(user, dir)
}

func (w *world) deviceIn(user, dir string) *testDevice {
	s := &session{w: w, region: w.home, as: user}
	d, err := newDevice(user, fakeServer{s}, Config{Dir: dir, Name: user + "'s device"})
	require.NoError(w.t, err)
	d.now, d.store.isVolatile = w.now, true
	return &testDevice{Device: d, session: s}
}

// user returns the first device of a new user.
func (w *world) user(name string) *testDevice {
	d := w.device(name)
	var err error
	d.code, err = d.SetUp(w.t.Context())
	require.NoError(w.t, err)
	return d
}

// restart returns another process with the same directory.
func (d *testDevice) restart() *testDevice { return d.w.deviceIn(d.user, d.store.dir) }

// sibling returns a new device that d has approved.
func (d *testDevice) sibling() *testDevice {
	other := d.w.device(d.user)
	other.region = d.region
	code, err := other.RequestApproval(d.w.t.Context())
	require.NoError(d.w.t, err)
	require.NoError(d.w.t, d.Approve(d.w.t.Context(), code))
	return other
}

func (d *testDevice) pair() *keyPair { return must(d.keys()) }

// own returns the device's latest view of its user's current root key.
func (d *testDevice) own() *root { return must(d.look(d.w.t.Context(), always)).account.current() }

// revoke revokes a device after a look at the list, as a person would.
func (d *testDevice) revoke(other *testDevice) {
	must(d.Devices(d.w.t.Context()))
	require.NoError(d.w.t, d.Revoke(d.w.t.Context(), other.pair().id()))
}

func (d *testDevice) room(members ...string) event.Conv {
	info, err := d.CreateRoom(d.w.t.Context(), wire.Create{Name: "room", Members: members})
	require.NoError(d.w.t, err)
	return info.ID
}

func (d *testDevice) direct(user string) event.Conv {
	info, err := d.CreateDirect(d.w.t.Context(), user)
	require.NoError(d.w.t, err)
	return info.ID
}

func (d *testDevice) post(draft Draft) *event.Event {
	d.w.t.Helper()
	_, _, err := d.Send(d.w.t.Context(), draft)
	require.NoError(d.w.t, err)
	return d.region.events[len(d.region.events)-1]
}

func (d *testDevice) say(conv event.Conv, text string) *event.Event {
	d.w.t.Helper()
	return d.post(Draft{Conv: conv, Text: text})
}

func (d *testDevice) read(e *event.Event) *Message {
	d.w.t.Helper()
	m, err := d.Open(d.w.t.Context(), e)
	require.NoError(d.w.t, err)
	return m
}

func (d *testDevice) refuses(e *event.Event, code string) {
	d.w.t.Helper()
	_, err := d.Open(d.w.t.Context(), e)
	require.ErrorIs(d.w.t, err, &Error{Code: code})
}

func (d *testDevice) states(conv event.Conv) map[string]MemberState {
	states := map[string]MemberState{}
	for _, m := range must(d.Members(d.w.t.Context(), conv)) {
		states[m.User] = m.State
	}
	return states
}

// canDecrypt reports whether a device that breaks every rule can decrypt e, given all records of its user in a region.
func (d *testDevice) canDecrypt(e *event.Event, r *region) bool {
	var generations []*record
	for _, jws := range r.sets[setID{user: d.user}] {
		var g record
		if _, ok := verify(jws, &g); ok && g.Type == typeGeneration {
			generations = append(generations, &g)
		}
	}
	openers := must(d.local(setID{user: d.user})).account.openers(d.pair().identity)
	_, err := decrypt(e.Data, openers.unwrap(generations, openers...)...)
	return err == nil
}

// forge returns an event that keys have signed and encrypted to a reader, whether or not they may.
func (w *world) forge(keys *keyPair, conv event.Conv, text string, reader *testDevice) *event.Event {
	c := &content{Conv: conv.String(), Key: fmt.Sprint("forged", w.seq), Kind: event.KindMessage, Text: text}
	data := c.seal(keys.signer, w.now().UnixMilli(), []string{reader.own().best.Recipient})
	return w.event(keys.User, wire.Send{Conv: conv, Key: c.Key, Kind: c.Kind, Data: data})
}

// newRoot returns a user's nth root key as older clients made it, its record, and its recovery code.
func newRoot(user string, n, ts int64) (*keyPair, *record, string) {
	return newRootAt(record{N: n}, user, ts)
}

// impostor returns a device under a new root key for a user, and the records that a server would make up for it.
func (w *world) impostor(user string, n int64) (*keyPair, []*record) {
	ts := w.now().UnixMilli()
	rootKeys, key, _ := newRoot(user, n, ts)
	device := newKeyPair(key.principal)
	records := []*record{
		key,
		device.record(typeRequest, ts, record{Recipient: device.recipient()}),
		rootKeys.record(typeApprove, ts, record{Device: device.id()}),
	}
	return device, append(records, evaluateRoot(key, nil, true).with(records...).heal(device.signer, ts, nil)...)
}

func (w *world) event(from string, f wire.Send) *event.Event {
	w.seq++
	return &event.Event{
		Conv: f.Conv, Origin: "us-east.a1", Seq: w.seq, Stamp: event.Stamp{TS: w.now().UnixMilli()}, From: from,
		Key: f.Key, Kind: f.Kind, Text: f.Text, Data: f.Data, Ref: f.Ref, Thread: f.Thread, Mentions: f.Mentions,
	}
}

// altered returns a changed copy of an event.
func altered(e *event.Event, change func(*event.Event)) *event.Event {
	c := *e
	c.Data = slices.Clone(e.Data)
	change(&c)
	return &c
}

type session struct {
	w         *world
	region    *region
	as        string
	refusal   error // of all writes
	isPlain   bool  // it creates plain conversations
	isWatched bool  // it claims to announce changes
	isUnpaged bool  // it returns each set as one page
}

type fakeServer struct{ *session }

const fakePageSize = 7

func (s fakeServer) Records(_ context.Context, f wire.GetRecords) (*wire.Records, error) {
	reply := &wire.Records{}
	for _, q := range f.Sets {
		if q.User == "" && !s.region.members[q.Conv][s.as].isListed {
			return nil, &wire.Error{Code: wire.CodeNotFound}
		}
		all, set := s.region.sets[setID{q.User, q.Conv}], wire.RecordSet{Watched: s.isWatched}
		if q.User != s.as {
			all = slices.DeleteFunc(slices.Clone(all), isRequest)
		}
		if len(all) > 0 {
			set.Digest = hash([]byte(strings.Join(all, " ")))
		}
		if set.Digest != q.Digest {
			if set.Records = all[slices.Index(all, q.After)+1:]; len(set.Records) > fakePageSize && !s.isUnpaged {
				set.Records, set.More, set.After = set.Records[:fakePageSize], true, set.Records[fakePageSize-1]
			}
		}
		reply.Sets = append(reply.Sets, set)
	}
	return reply, nil
}

// requestsByJWS caches isRequest, which would otherwise take most of the time of tests with large sets.
var requestsByJWS sync.Map

// isRequest reports whether a record claims to be a request. The server checks no signatures.
func isRequest(jws string) (is bool) {
	if known, ok := requestsByJWS.Load(jws); ok {
		return known == true
	}
	defer func() { requestsByJWS.Store(jws, is) }()
	_, rest, _ := strings.Cut(jws, ".")
	payload, _, _ := strings.Cut(rest, ".")
	var text binary
	var h header
	return text.UnmarshalText([]byte(payload)) == nil && json.Unmarshal(text, &h) == nil && h.Type == typeRequest
}

func (s fakeServer) AddRecords(_ context.Context, f wire.AddRecords) error {
	id := setID{conv: f.Conv}
	if f.Conv.IsZero() {
		id.user = s.as
	}
	if s.refusal != nil {
		return s.refusal
	}
	has := s.region.sets[id]
	fresh := len(slices.DeleteFunc(slices.Clone(f.Records), func(jws string) bool { return slices.Contains(has, jws) }))
	if id.user != "" && s.region.quota > 0 && fresh > 0 && len(has)+fresh > s.region.quota {
		if !f.Replace || s.region.spent[s.as]+fresh > fakeReserve {
			return &wire.Error{Code: wire.CodeTooLarge}
		}
		s.region.spent[s.as] += fresh
	}
	if s.region.meter != nil && id.user != "" && !s.region.meter.admit(id.user, has, f) {
		return &wire.Error{Code: wire.CodeTooLarge}
	}
	s.region.add(id, f.Records...)
	return nil
}

func (s fakeServer) Create(ctx context.Context, f wire.Create) (*wire.Conversation, error) {
	conv := event.EncryptedRoom(s.as, f.Key, f.Zone)
	if f.Kind == event.ConvDM {
		conv = event.EncryptedDirect(s.as, f.Members[0])
	}
	if s.isPlain {
		conv = event.NewRoom()
	}
	return &wire.Conversation{ID: conv, Encrypted: true}, s.Add(ctx, conv, append(f.Members, s.as)...)
}

func (s fakeServer) List(context.Context, wire.List) (*wire.Conversations, error) {
	var all []*wire.Conversation
	for conv, members := range s.region.members {
		if members[s.as].isListed {
			all = append(all, &wire.Conversation{ID: conv, Encrypted: true})
		}
	}
	slices.SortFunc(all, func(a, b *wire.Conversation) int { return strings.Compare(a.ID.String(), b.ID.String()) })
	return &wire.Conversations{Conversations: all}, nil
}

func (s fakeServer) Info(ctx context.Context, conv event.Conv) (*wire.Conversation, error) {
	reply, err := s.Members(ctx, wire.Members{Conv: conv})
	if err != nil {
		return nil, err
	}
	return &wire.Conversation{ID: conv, Members: reply.Members}, nil
}

func (s fakeServer) Members(_ context.Context, f wire.Members) (*wire.MembersReply, error) {
	members, reply := s.region.members[f.Conv], &wire.MembersReply{}
	if !members[s.as].isListed {
		return nil, &wire.Error{Code: wire.CodeNotFound}
	}
	for _, user := range slices.Sorted(maps.Keys(members)) {
		if members[user].isListed {
			reply.Members = append(reply.Members, wire.Member{User: user})
		}
	}
	return reply, nil
}

func (s fakeServer) change(conv event.Conv, isListed bool, users ...string) error {
	for _, user := range users {
		if s.refusal == nil {
			s.region.setMember(conv, user, membership{isListed, s.w.now().UnixMilli()})
		}
	}
	return s.refusal
}

func (s fakeServer) Add(_ context.Context, conv event.Conv, users ...string) error {
	return s.change(conv, true, users...)
}

func (s fakeServer) RemoveWith(_ context.Context, f wire.Remove) error {
	s.w.keptInvitations = append(s.w.keptInvitations, f.KeepInvitations)
	return s.change(f.Conv, false, f.Users...)
}

func (s fakeServer) BanWith(_ context.Context, f wire.Ban) error {
	s.w.keptInvitations = append(s.w.keptInvitations, f.KeepInvitations)
	return s.change(f.Conv, false, f.User)
}

func (s fakeServer) Send(_ context.Context, f wire.Send) (*wire.Sent, error) {
	s.region.events = append(s.region.events, s.w.event(s.as, f))
	return &wire.Sent{}, nil
}

func (s fakeServer) ReportDecrypted(_ context.Context, _ event.Conv, _ event.ID, _, text string) error {
	s.w.reports = append(s.w.reports, text)
	return nil
}

func (s fakeServer) UploadFor(_ context.Context, _ event.Conv, f event.File, content io.ReaderAt) (string, error) {
	id := fmt.Sprint("us-east.f", len(s.w.files))
	s.w.files[id] = must(io.ReadAll(io.NewSectionReader(content, 0, f.Size)))
	return id, nil
}

func (s fakeServer) Download(_ context.Context, _ event.Conv, id string) (io.ReadCloser, error) {
	return io.NopCloser(bytes.NewReader(s.w.files[id])), nil
}
