package e2e

import (
	"bytes"
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

// threat is a row of the threat model. The victim is bob, or the room.
type threat struct {
	name string
	// hasToken lets the adversary upload and send as bob, until he signs out everywhere. hasServer lets it store,
	// withhold, list and stamp anything.
	hasToken, hasServer bool
	// loot is what else it holds, until that is withdrawn.
	loot loot
}

type loot int

const (
	noLoot loot = iota
	lootMembership
	lootDevice
	lootCode
)

var threats = []threat{
	{name: "reads the servers"},
	{name: "controls the servers", hasServer: true},
	{name: "steals a token", hasToken: true},
	{name: "was removed from a room", hasServer: true, loot: lootMembership},
	{name: "has a revoked device and its token", hasToken: true, loot: lootDevice},
	{name: "has a revoked device and the servers", hasServer: true, loot: lootDevice},
	{name: "has a replaced recovery code", hasServer: true, loot: lootCode},
}

func TestThreatModelHolds(t *testing.T) {
	checkThreats(t, goLibrary, threats, 2, 12)
}

func TestThreatModelHoldsInManyHistories(t *testing.T) {
	slowtest.Mark(t, "check-threats")
	checkThreats(t, goLibrary, threats, 20, 25)
	checkThreats(t, javaScriptLibrary, threats, 6, 25)
}

// checkThreats draws some histories for each threat, with a number of steps before and after the withdrawal.
// RAPID_SEED selects other histories, or random ones if it is 0, and RAPID_CHECKS sets their number.
func checkThreats(t *testing.T, lib library, rows []threat, histories, steps int) {
	lib.run(t, func(t *testing.T) {
		setFlag(t, "rapid.seed", cmp.Or(os.Getenv("RAPID_SEED"), "1"))
		setFlag(t, "rapid.checks", cmp.Or(os.Getenv("RAPID_CHECKS"), fmt.Sprint(histories)))
		setFlag(t, "rapid.nofailfile", "true")
		for _, row := range rows {
			t.Run(row.name, rapid.MakeCheck(func(t *rapid.T) {
				s := newSiege(t, lib, row)
				s.run(steps)
				s.plot()
				s.withdraw()
				s.deliver(s.drawSome("released", s.withheld)...)
				s.try(s.bob.refresh)
				s.send(s.bob, s.direct)
				s.run(steps)
				s.strike()
				s.restore()
				s.checkMessages()
			}))
		}
	})
}

func setFlag(t *testing.T, name, value string) {
	before := flag.Lookup(name).Value.String()
	require.NoError(t, flag.Set(name, value))
	t.Cleanup(func() { require.NoError(t, flag.Set(name, before)) })
}

// siege is a history with one adversary. It notes what the threat model promises, and evaluates no records itself.
type siege struct {
	*stage
	threat
	t        *rapid.T
	siblings []*actor // bob's other devices
	codes    []string // all of bob's recovery codes
	root     string   // the latest root key that bob has made, whose fingerprint he tells others

	withheld    []*record  // signed by the adversary, and not uploaded yet
	mallory     *keyPair   // her device, if she is a member
	twins       []*keyPair // devices under made-up root keys that her create names
	isSignedOut bool

	isWithdrawn bool
	revokedAt   int64           // if a revoke has withdrawn the loot
	knows       map[*actor]bool // who has learned of the withdrawal
	messages    []honestMessage
}

type honestMessage struct {
	*event.Event
	skipped  []string
	isSecret bool
}

const secretText = "a secret of alice and bob"

var conspirators = []string{"mallory", "eve", "trudy"}

func newSiege(t *rapid.T, lib library, row threat) *siege {
	s := &siege{stage: newStage(t, lib), threat: row, t: t, knows: map[*actor]bool{}}
	s.siblings, s.codes, s.root = []*actor{s.bob.newSibling()}, []string{s.bob.code}, s.bob.principal().Root
	s.siblings[0].person("alice")
	switch s.loot {
	case lootMembership:
		s.mallory = s.conspire().mallory
		if rapid.Bool().Draw(t, "mallory creates the room") {
			s.found()
		}
	case lootDevice:
		s.adversary.steal(s.bob)
	case lootCode:
		s.adversary.stealCode(s.bob)
	case noLoot:
	}
	if s.hasToken {
		s.home.quota = 60
	}
	return s
}

func (s *siege) devices() []*actor { return append([]*actor{s.alice, s.bob}, s.siblings...) }

func (s *siege) run(steps int) {
	actions := map[string]func(){
		"send":      func() { s.send(pick(s.t, "sender", s.devices()), s.drawConv()) },
		"catch up":  func() { s.catchUp(pick(s.t, "device", s.devices())) },
		"heal":      func() { s.try(pick(s.t, "device", s.devices()).refresh) },
		"enroll":    func() { s.enroll(pick(s.t, "sibling", s.siblings)) },
		"retire":    func() { s.try(pick(s.t, "sibling", s.siblings).Retire) },
		"admit":     s.admit,
		"regain":    s.regain,
		"reset":     s.reset,
		"forge":     func() { s.forge(pick(s.t, "reader", s.devices())) },
		"interfere": s.interfere,
	}
	names := []string{
		"interfere", "send", "interfere", "forge", "interfere", "heal", "catch up", "interfere", "send", "regain",
		"interfere", "enroll", "admit", "reset", "interfere", "retire",
	}
	for range steps {
		actions[pick(s.t, "action", names)]()
	}
}

func (s *siege) drawConv() event.Conv {
	if rapid.Bool().Draw(s.t, "in the room") {
		return s.room
	}
	return s.direct
}

// mayFail reports whether an action has succeeded. Under attack a device may refuse it, but must say why.
func (s *siege) mayFail(err error) bool {
	_, isFailure := errors.AsType[*Error](err)
	_, isRefusal := errors.AsType[*wire.Error](err)
	if !isFailure && !isRefusal {
		require.NoError(s.t, err)
	}
	if err != nil {
		s.t.Logf("refused: %s", codeOf(err))
	}
	return err == nil
}

// isProtected reports whether the promises bind a device in a conversation by now.
func (s *siege) isProtected(d *actor, conv event.Conv) bool {
	return s.loot == noLoot || s.loot == lootMembership && conv == s.direct || s.knows[d]
}

func (s *siege) send(d *actor, conv event.Conv) {
	if e, skipped, err := d.trySay(conv, secretText); s.mayFail(err) {
		s.messages = append(s.messages, honestMessage{e, skipped, s.isProtected(d, conv)})
	}
}

// forge checks authenticity: what the adversary signs as bob has a warning, or doesn't open.
func (s *siege) forge(reader *actor) {
	keys := slices.DeleteFunc(slices.Clone(s.adversary.keys), func(k *keyPair) bool { return k.User != "bob" })
	if len(keys) > 0 {
		s.forgeWith(pick(s.t, "forger", keys), reader)
	}
}

func (s *siege) forgeWith(keys *keyPair, reader *actor) {
	e := s.adversary.forge(keys, s.drawConv(), s.drawTime())
	if !s.hasServer {
		e.Stamp.TS = s.now().UnixMilli()
	}
	isBackdated := s.hasServer && s.revokedAt != 0 && e.Stamp.TS <= s.revokedAt
	if result := reader.show(e); s.isProtected(reader, s.direct) && !isBackdated {
		require.NotEqual(s.t, display{text: "forged"}, result, "a forgery opens without a warning")
	}
}

// strike is the adversary's last move: it uploads all that it has withheld, tries each of its keys, and adds
// one more root key.
func (s *siege) strike() {
	s.deliver(s.withheld...)
	for _, twin := range s.twins {
		s.deliver(s.adversary.addition(twin, s.mallory.principal))
	}
	if s.hasServer {
		s.list(s.room, conspirators...)
	}
	for _, d := range s.devices() {
		s.try(d.refresh)
		s.send(d, s.direct)
	}
	s.catchUp(s.alice)
	s.send(s.alice, s.room)
	s.send(s.alice, s.direct)
	for _, keys := range s.adversary.keys {
		if keys.User == "bob" {
			s.forgeWith(keys, s.alice)
		}
	}
	if s.hasServer || s.hasToken {
		s.addRoot()
		s.deliver(s.withheld...)
		s.send(s.alice, s.direct)
	}
}

// checkMessages checks confidentiality, and that every recipient can read.
func (s *siege) checkMessages() {
	for _, r := range s.ledger {
		for _, secret := range append([]string{"AGE-SECRET-KEY"}, s.codes...) {
			require.NotContains(s.t, string(marshal(r))+string(r.Wrapped)+string(r.Vault), secret)
		}
	}
	identities := s.adversary.identities()
	for i, m := range s.messages {
		require.False(s.t, m.Text != "" || bytes.Contains(m.Data, []byte(secretText)), "message %d is plain text", i)
		require.False(s.t, m.isSecret && decrypts(m.Event, identities), "the adversary decrypts message %d", i)
		isDiverted := decrypts(m.Event, s.adversary.published) // by a device before its withdrawal
		for j, d := range s.devices() {
			if !slices.Contains(m.skipped, d.link.as) && (d == s.alice || !isDiverted) {
				result := d.show(m.Event)
				require.Equal(s.t, secretText, result.text, "device %d, message %d: %s", j, i, result.failure)
			}
		}
	}
}
