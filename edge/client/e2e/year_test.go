package e2e

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

const (
	yearWeeks = 52
	// yearBytes bounds a user's set after a year, and yearRoomBytes the room's.
	yearBytes     = 192 << 10
	yearRoomBytes = 32 << 10
)

func TestYearOfHonestUseLosesNothing(t *testing.T) {
	liveYear(t, 1, goLibrary)
}

func TestManyYearsOfHonestUseLoseNothing(t *testing.T) {
	slowtest.Mark(t, "check-threats")
	programtest.Need(t, javaScriptLibrary.programs...)
	for seed := uint64(2); seed < 6; seed++ {
		t.Run(fmt.Sprint("Go/", seed), func(t *testing.T) { liveYear(t, seed, goLibrary) })
	}
	t.Run("JavaScript/6", func(t *testing.T) { liveYear(t, 6, javaScriptLibrary) })
	t.Run("both/7", func(t *testing.T) { liveYear(t, 7, goLibrary, javaScriptLibrary) })
}

// year is a history without an adversary. It predicts what each device shows, and evaluates no records itself.
type year struct {
	*stage
	random    *rand.Rand
	libraries []library   // from which each new device's is drawn
	regulars  []*resident // always in the room, with a phone and a browser
	guests    []*resident // come and go, with a phone
	letters   []letter
}

// resident is a user in a year.
type resident struct {
	name, code      string
	phone, browser  *gadget
	isInRoom        bool
	resets, revokes int
}

func (r *resident) gadgets() []*gadget {
	return slices.DeleteFunc([]*gadget{r.phone, r.browser}, func(g *gadget) bool { return g == nil })
}

// gadget is a device in a year.
type gadget struct {
	*actor
	id     string            // only a phone's
	since  map[*resident]int // the resets of each user before the device first saw their key
	sentTo []string          // in the room
}

// letter is a message, and who must be able to read it.
type letter struct {
	event   *event.Event
	text    string
	from    *resident
	resets  int // of the sender, before the message
	readers []*resident
}

// liveYear has alice sign out every week and bob every fourth, among lost phones, lost codes and changes of members.
// The year has four users, four lost phones, two resets and eight changes of members, and ends with an erasure.
func liveYear(t *testing.T, seed uint64, libraries ...library) {
	y := newYear(t, seed, libraries)
	incidents := slices.Concat(
		slices.Repeat([]func(){y.losePhone}, 4),
		slices.Repeat([]func(){y.loseCode}, 2),
		slices.Repeat([]func(){y.comeOrGo}, 8),
	)
	for week, i := range y.random.Perm(yearWeeks) {
		y.wait(7 * 24 * time.Hour)
		y.signOutAndIn(y.regulars[0])
		if week%4 == 0 {
			y.signOutAndIn(y.regulars[1])
		}
		if i < len(incidents) {
			incidents[i]()
		}
		y.write(week)
	}
	for _, r := range y.residents() {
		for _, g := range r.gadgets() {
			y.check(r, g, y.letters...)
			work := g.worstWork()
			require.LessOrEqual(t, work, 1+r.revokes+r.resets, "the identities of %s", r.name)
		}
		t.Logf("%s: %+v, %d identities", r.name, y.stored(r.name), r.phone.worstWork())
		require.LessOrEqual(t, y.stored(r.name).bytes, yearBytes, "the set of %s", r.name)
	}
	room := volumeOf(y.home.sets[setID{conv: y.room}])
	t.Logf("room: %+v", room)
	require.LessOrEqual(t, room.bytes, yearRoomBytes, "the room's set")
	y.eraseCreator()
}

// eraseCreator erases alice. A new device of bob's must still read what the others have written, and write to them.
func (y *year) eraseCreator() {
	alice, bob, guest := y.regulars[0], y.regulars[1], y.guests[0]
	require.NoError(y.t, alice.browser.Add(y.t.Context(), y.room, guest.name))
	require.Zero(y.t, y.erase(alice.name), "a year's keys are within the limit")
	device := y.signIn(bob, bob.phone)
	y.check(bob, device, slices.DeleteFunc(y.letters, func(l letter) bool { return l.from == alice })...)
	y.admitPending(device)
	guest.phone.sees(device.say(y.room, "still here"), "still here", "")
}

func newYear(t *testing.T, seed uint64, libraries []library) *year {
	y := &year{stage: newMeteredStage(t, libraries[0]), random: rand.New(rand.NewPCG(seed, 0)), libraries: libraries}
	settleIn := func(a *actor) *resident {
		return &resident{name: a.link.as, code: a.code, phone: &gadget{actor: a, id: a.approvedIDs()[0]}}
	}
	y.regulars = []*resident{settleIn(y.alice), settleIn(y.bob)}
	y.guests = []*resident{settleIn(y.newUser("carol")), settleIn(y.newUser("dave"))}
	for _, r := range y.residents() {
		y.introduce(r.phone)
	}
	for _, r := range y.regulars {
		r.isInRoom, r.browser = true, y.signIn(r, r.phone)
	}
	return y
}

func (y *year) residents() []*resident { return slices.Concat(y.regulars, y.guests) }

func drawFrom[T any](y *year, choices []T) T { return choices[y.random.IntN(len(choices))] }

// introduce shows everyone's key to a new device.
func (y *year) introduce(g *gadget) *gadget {
	g.since = map[*resident]int{}
	for _, r := range y.residents() {
		g.person(r.name)
		g.since[r] = r.resets
	}
	return g
}

// signIn returns a new device, which another one or the recovery code has approved.
func (y *year) signIn(r *resident, other *gadget) *gadget {
	y.library = drawFrom(y, y.libraries)
	if y.random.IntN(2) == 0 {
		return y.introduce(&gadget{actor: y.newRecovered(r.name, r.code)})
	}
	return y.introduce(&gadget{actor: other.newSibling()})
}

func (y *year) signOutAndIn(r *resident) {
	r.browser.signOutForGood()
	r.browser = y.signIn(r, r.phone)
	if len(y.letters) > 0 {
		y.check(r, r.browser, drawFrom(y, y.letters))
	}
}

func (y *year) losePhone() {
	r := drawFrom(y, y.regulars)
	lost, before := r.phone, r.browser.approvedIDs()
	r.phone = y.signIn(r, r.browser)
	isOld := func(id string) bool { return slices.Contains(before, id) }
	r.phone.id = slices.DeleteFunc(r.phone.approvedIDs(), isOld)[0]
	require.NoError(y.t, r.phone.Revoke(y.t.Context(), lost.id))
	r.revokes++
}

// loseCode has a user reset on their phone. Everyone compares the new key, and one member admits those who
// are pending.
func (y *year) loseCode() {
	i := y.random.IntN(len(y.regulars))
	r, host := y.regulars[i], y.regulars[1-i].phone
	r.phone.reset()
	r.code, r.phone.id = r.phone.code, r.phone.approvedIDs()[0]
	r.resets++
	for _, other := range y.residents() {
		for _, g := range other.gadgets() {
			if g != r.phone {
				g.accept(r.name)
			}
		}
	}
	r.phone.approve(r.browser.actor)
	y.admitPending(host)
}

func (y *year) admitPending(host *gadget) {
	var pending []string
	for _, m := range must(host.Members(y.t.Context(), y.room)) {
		if m.State == MemberPending {
			pending = append(pending, m.User)
		}
	}
	if len(pending) > 0 {
		require.NoError(y.t, host.Add(y.t.Context(), y.room, pending...))
	}
}

func (y *year) comeOrGo() {
	guest, host := drawFrom(y, y.guests), drawFrom(y, drawFrom(y, y.regulars).gadgets())
	if guest.isInRoom = !guest.isInRoom; guest.isInRoom {
		require.NoError(y.t, host.Add(y.t.Context(), y.room, guest.name))
		return
	}
	y.admitPending(host) // or the plan could list them among those who go
	require.Contains(y.t, host.admitted(), guest.name)
	host.remove(guest.name)
}

// write sends a week's message from some device, to the direct conversation in every fourth week.
func (y *year) write(week int) {
	conv, readers := y.direct, y.regulars
	if week%4 != 3 {
		conv, readers = y.room, slices.DeleteFunc(y.residents(), func(r *resident) bool { return !r.isInRoom })
	}
	from, text := drawFrom(y, readers), fmt.Sprint("week ", week)
	g := drawFrom(y, from.gadgets())
	e, skipped, err := g.seal(conv, text)
	if doubted := doubtedIn(err); doubted != nil { // the user admits members only when the client asks
		require.NoError(y.t, g.Add(y.t.Context(), conv, doubted...))
		e, skipped, err = g.seal(conv, text)
	}
	require.NoError(y.t, err, text)
	for _, user := range skipped {
		require.Positive(y.t, y.regulars[0].resets+y.regulars[1].resets, "only a reset causes doubt")
		require.NotContains(y.t, g.sentTo, user, text)
	}
	readers = slices.DeleteFunc(slices.Clone(readers), func(r *resident) bool { return slices.Contains(skipped, r.name) })
	require.Greater(y.t, len(readers), 1, text)
	if conv == y.room {
		for _, r := range readers {
			g.sentTo = append(g.sentTo, r.name)
		}
	}
	l := letter{event: e, text: text, from: from, resets: from.resets, readers: readers}
	y.letters = append(y.letters, l)
	for _, r := range readers {
		y.check(r, drawFrom(y, r.gadgets()), l)
	}
}

// check requires that a device shows exactly its user's messages, with a warning only if the sender has reset since.
func (y *year) check(r *resident, g *gadget, letters ...letter) {
	g.goOnline()
	for _, l := range letters {
		want := display{text: l.text}
		switch {
		case !slices.Contains(l.readers, r):
			want = display{failure: CodeNotRecipient}
		case l.resets < g.since[l.from]:
			want.warning = WarningUnverifiedKey
		case l.resets < l.from.resets:
			want.warning = WarningFormerKey
		}
		require.Equal(y.t, want, g.show(l.event), "%s reads %s's message of %s", r.name, l.from.name, l.text)
	}
}
