package e2e

// The attack_*_test.go files test docs/operate/threat-model.md. Honest users run the Go or the JavaScript library, and
// see only its public API. The adversary signs records by hand. All of them use the fake server of server_test.go.
// The tests check that the adversary decrypts no protected message, that every forgery is rejected or gets a warning,
// that every recipient can read, and that the victim can send again. make check-threats runs more histories.

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// honestDevice is the part of Device that both libraries have.
type honestDevice interface {
	refresh(context.Context) error // does what a device does in the background
	Status(context.Context) (DeviceInfo, error)
	Devices(context.Context) ([]DeviceInfo, error)
	SetUp(context.Context) (string, error)
	Reset(context.Context) (string, error)
	RequestApproval(context.Context) (string, error)
	Recover(ctx context.Context, code string) error
	Approve(ctx context.Context, code string) error
	Revoke(ctx context.Context, id string) error
	Retire(context.Context) error
	WouldLoseKeys(context.Context) (bool, error)
	askToRevoke(ctx context.Context, id string) (dialog, error)
	askToRemove(ctx context.Context, conv event.Conv, user string) (dialog, error)
	Person(ctx context.Context, user string) (Person, error)
	AcceptKey(Person) error
	CreateRoom(context.Context, wire.Create) (*wire.Conversation, error)
	Members(context.Context, event.Conv) ([]Member, error)
	Add(ctx context.Context, conv event.Conv, users ...string) error
	Remove(ctx context.Context, conv event.Conv, user string) error
	SendWithout(conv event.Conv, users ...string) error
	Seal(context.Context, Draft) (wire.Send, []string, error)
	Open(context.Context, *event.Event) (*Message, error)
}

// dialog is a plan as a person sees it: the users or the IDs of the devices that stay, and a button.
type dialog struct {
	stays   list
	confirm func(context.Context) error
	goes    list // other members
}

// library is an implementation of the protocol.
type library struct {
	name      string
	programs  []string // that it needs
	newDevice func(*uplink) honestDevice
}

var (
	goLibrary         = library{"Go", nil, newGoDevice}
	javaScriptLibrary = library{"JavaScript", []string{"node", "client-modules"}, newNodeDevice}
)

func (lib library) run(t *testing.T, test func(*testing.T)) {
	t.Run(lib.name, func(t *testing.T) {
		programtest.Need(t, lib.programs...)
		test(t)
	})
}

type goDevice struct{ *Device }

func newGoDevice(link *uplink) honestDevice {
	d := link.w.device(link.as).Device
	d.server = link
	return goDevice{d}
}

func (d goDevice) refresh(ctx context.Context) error {
	_, err := d.sync(ctx)
	return err
}

func (d goDevice) askToRevoke(ctx context.Context, id string) (dialog, error) {
	plan, err := d.PlanRevocation(ctx, id)
	if err != nil {
		return dialog{}, err
	}
	return dialog{listOf(plan.Stays, func(d DeviceInfo) string { return d.ID }), plan.Revoke, nil}, nil
}

func (d goDevice) askToRemove(ctx context.Context, conv event.Conv, user string) (dialog, error) {
	plan, err := d.PlanRemoval(ctx, conv, user)
	if err != nil {
		return dialog{}, err
	}
	name := func(m Member) string { return m.User }
	return dialog{listOf(plan.Stays, name), plan.Remove, listOf(plan.Goes, name)}, nil
}

type scenario func(*testing.T, *stage)

func (lib library) play(t *testing.T, run scenario) {
	lib.run(t, func(t *testing.T) { run(t, newStage(t, lib)) })
}

// play runs a scenario with each library. JavaScript is left to the slow tests, because it takes five times as long.
func play(t *testing.T, run scenario) {
	goLibrary.play(t, run)
	if slowtest.Enabled("check-threats") {
		javaScriptLibrary.play(t, run)
	}
}

// stage is a world in which alice and bob know each other's keys, and share a room and a direct conversation.
type stage struct {
	*world
	library      library
	alice, bob   *actor
	room, direct event.Conv
	ledger       []*record // all valid records that the server has ever had, the oldest first
	isInLedger   map[string]bool
	adversary    *adversary
}

func newStage(t tester, lib library) *stage {
	s := &stage{world: newWorld(t), library: lib, isInLedger: map[string]bool{}}
	s.adversary = &adversary{stage: s}
	s.alice, s.bob = s.newUser("alice"), s.newUser("bob")
	s.room = must(s.alice.CreateRoom(t.Context(), wire.Create{Name: "room", Members: []string{"bob"}})).ID
	s.direct = event.EncryptedDirect("alice", "bob")
	s.list(s.direct, "alice", "bob")
	s.bob.person("alice")
	return s
}

func (s *stage) note(records ...string) {
	for _, jws := range records {
		if s.isInLedger[jws] {
			continue
		}
		s.isInLedger[jws] = true
		if r := parseRecord(jws); r != nil {
			s.ledger = append(s.ledger, r)
		}
	}
}

// latest returns the newest record of a type that a user has signed.
func (s *stage) latest(typ, user string) *record {
	records := filter(s.ledger, func(r *record) bool { return r.Type == typ && r.User == user })
	return records[len(records)-1]
}

// uplink is a connection to the fake server, which can withhold records from it.
type uplink struct {
	fakeServer
	stage    *stage
	hidden   map[string]bool // by JWS
	onRemove func()          // runs when a remove frame arrives
}

func (s *stage) connect(user string) *uplink {
	server := fakeServer{&session{w: s.world, region: s.home, as: user}}
	return &uplink{fakeServer: server, stage: s, hidden: map[string]bool{}, onRemove: func() {}}
}

func (l *uplink) hide(records ...*record) {
	for _, r := range records {
		l.hidden[r.jws] = true
	}
}

// Records returns each set as one page, because the fake server's page tokens aren't valid in frames.
func (l *uplink) Records(ctx context.Context, f wire.GetRecords) (*wire.Records, error) {
	view, isHidden := newRegion(), func(jws string) bool { return l.hidden[jws] }
	view.members = l.region.members
	for _, q := range f.Sets {
		id := setID{q.User, q.Conv}
		view.sets[id] = slices.DeleteFunc(slices.Clone(l.region.sets[id]), isHidden)
	}
	return fakeServer{&session{w: l.w, region: view, as: l.as, isUnpaged: true}}.Records(ctx, f)
}

func (l *uplink) AddRecords(ctx context.Context, f wire.AddRecords) error {
	err := l.fakeServer.AddRecords(ctx, f)
	if err == nil {
		l.stage.note(f.Records...)
	}
	return err
}

func (l *uplink) RemoveWith(ctx context.Context, f wire.Remove) error {
	l.onRemove()
	return l.fakeServer.RemoveWith(ctx, f)
}

// actor is an honest user at one of their devices. Its own methods fail the test if the device fails.
type actor struct {
	honestDevice
	t    tester
	link *uplink
	code string // the recovery code that this device showed last
}

func (s *stage) newActor(user string) *actor {
	link := s.connect(user)
	return &actor{honestDevice: s.library.newDevice(link), t: s.t, link: link}
}

func (s *stage) newUser(name string) *actor {
	a := s.newActor(name)
	a.code = must(a.SetUp(s.t.Context()))
	return a
}

// newSibling returns another device of the user, which a has approved.
func (a *actor) newSibling() *actor {
	other := a.link.stage.newActor(a.link.as)
	a.approve(other)
	return other
}

func (a *actor) approve(other *actor) {
	a.t.Helper()
	require.NoError(a.t, a.Approve(a.t.Context(), must(other.RequestApproval(a.t.Context()))))
}

func (a *actor) goOnline() {
	a.t.Helper()
	require.NoError(a.t, a.refresh(a.t.Context()))
}

func (a *actor) status() DeviceInfo { return must(a.Status(a.t.Context())) }

func (a *actor) person(user string) Person { return must(a.Person(a.t.Context(), user)) }

// principal returns the device's user under the root key that it takes for the current one.
func (a *actor) principal() principal { return principal{a.link.as, a.person(a.link.as).Key} }

func (a *actor) accept(user string) {
	a.t.Helper()
	require.NoError(a.t, a.AcceptKey(a.person(user)))
}

func (a *actor) reset() {
	a.t.Helper()
	var err error
	a.code, err = a.Reset(a.t.Context())
	require.NoError(a.t, err)
}

func (a *actor) revoke(device *keyPair) {
	a.t.Helper()
	require.NoError(a.t, a.Revoke(a.t.Context(), device.id()))
}

func (a *actor) remove(user string) {
	a.t.Helper()
	require.NoError(a.t, a.Remove(a.t.Context(), a.link.stage.room, user))
}

// admitted returns the members of the room whom the device shows as admitted.
func (a *actor) admitted() (users []string) {
	for _, m := range must(a.Members(a.t.Context(), a.link.stage.room)) {
		if m.State == MemberAdmitted {
			users = append(users, m.User)
		}
	}
	return users
}

// doubtedIn returns the users of an error with CodeInDoubt, or nil.
func doubtedIn(err error) []string {
	if failure, ok := errors.AsType[*Error](err); ok && failure.Code == CodeInDoubt {
		return failure.Users
	}
	return nil
}

// trySay is seal by a cautious user, who sends without the members in doubt.
func (a *actor) trySay(conv event.Conv, text string) (e *event.Event, skipped []string, err error) {
	e, skipped, err = a.seal(conv, text)
	if doubted := doubtedIn(err); doubted != nil {
		require.NoError(a.t, a.SendWithout(conv, doubted...))
		return a.seal(conv, text)
	}
	return e, skipped, err
}

func (a *actor) seal(conv event.Conv, text string) (e *event.Event, skipped []string, err error) {
	f, skipped, err := a.Seal(a.t.Context(), Draft{Conv: conv, Text: text})
	if err != nil {
		return nil, nil, err
	}
	return a.link.w.event(a.link.as, f), skipped, nil
}

func (a *actor) say(conv event.Conv, text string) *event.Event {
	a.t.Helper()
	e, _, err := a.trySay(conv, text)
	require.NoError(a.t, err)
	return e
}

func (a *actor) cannotSay(conv event.Conv, codes ...string) {
	a.t.Helper()
	_, _, err := a.trySay(conv, "secret")
	require.Contains(a.t, codes, codeOf(err))
}

// display is what a client shows for an event.
type display struct{ text, warning, failure string }

func (a *actor) show(e *event.Event) display {
	m, err := a.Open(a.t.Context(), e)
	if failure, ok := errors.AsType[*Error](err); ok {
		m = failure.Message
	}
	if m == nil {
		return display{failure: codeOf(err)}
	}
	return display{text: m.Event.Text, warning: m.Warning}
}

func (a *actor) sees(e *event.Event, text, warning string) {
	a.t.Helper()
	require.Equal(a.t, display{text: text, warning: warning}, a.show(e))
}
