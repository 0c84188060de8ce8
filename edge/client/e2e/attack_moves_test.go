package e2e

// What the adversary does in a siege: anything that its keys and its access allow.

import (
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func (s *siege) interfere() {
	if !s.hasServer && (!s.hasToken || s.isSignedOut) {
		return
	}
	moves := map[string]func(){
		"sign":     s.signAnything,
		"device":   s.addDevice,
		"root":     s.addRoot,
		"release":  func() { s.deliver(s.drawSome("released", s.withheld)...) },
		"fill":     func() { s.adversary.fill("bob") },
		"withhold": s.withhold,
		"list":     s.relist,
	}
	names := []string{"sign", "device", "sign", "release", "sign", "root", "sign"}
	switch {
	case s.loot == lootMembership:
		names = append(names, "list", "withhold", "list", "sign")
	case s.hasServer:
		names = append(names, "withhold", "list", "withhold")
	default:
		names = append(names, "fill", "sign")
	}
	moves[pick(s.t, "move", names)]()
}

// deliver uploads records, as far as the adversary's access reaches.
func (s *siege) deliver(records ...*record) {
	for _, r := range records {
		if s.hasServer {
			s.adversary.upload(r)
		} else if !s.isSignedOut {
			f := wire.AddRecords{Conv: r.set().conv, Records: []string{r.jws}, Replace: r.set().user != ""}
			_ = s.connect("bob").AddRecords(s.t.Context(), f) // the set may be full
		}
	}
}

// offer uploads a record now, or keeps it for later.
func (s *siege) offer(r *record) {
	if rapid.IntRange(0, 2).Draw(s.t, "withheld if 2") == 2 {
		s.withheld = append(s.withheld, r)
	} else {
		s.deliver(r)
	}
}

func (s *siege) withhold() {
	pick(s.t, "from", s.devices()).link.hide(s.drawSome("hidden", s.ledger[max(0, len(s.ledger)-6):])...)
}

func (s *siege) relist() {
	isListed := rapid.Bool().Draw(s.t, "listed")
	s.home.setMember(s.room, pick(s.t, "user", conspirators), membership{isListed, s.now().UnixMilli()})
	s.wait(pick(s.t, "pause", []time.Duration{0, 2 * replicationGrace}))
}

// addRoot makes up a root key for bob, or signs another record for one that the adversary has.
func (s *siege) addRoot() {
	roots := filter(s.ledger, func(r *record) bool { return r.Type == typeRoot && r.User == "bob" })
	fields := record{N: s.drawNumber(roots), Strict: rapid.Bool().Draw(s.t, "strict")}
	for _, r := range s.drawSome("after", roots) {
		fields.After = append(fields.After, r.Root)
	}
	own := slices.DeleteFunc(slices.Clone(s.adversary.keys), func(k *keyPair) bool { return k.id() != k.Root })
	if len(own) > 0 && rapid.Bool().Draw(s.t, "again") {
		s.offer(s.adversary.signRootAgain(pick(s.t, "root key", own), fields))
		return
	}
	made := s.adversary.newRoot("bob", s.drawTime(), fields)
	s.deliver(made.records[1:]...)
	s.offer(made.records[0])
}

// found lets mallory create the room, and name some users again under root keys that no list shows.
func (s *siege) found() {
	var named []principal
	for _, user := range []string{"bob", "mallory", "eve"} {
		if rapid.Bool().Draw(s.t, "twin of "+user) {
			twin := s.adversary.newRoot(user, 1, record{})
			s.twins, named = append(s.twins, twin.device), append(named, twin.device.principal)
			s.deliver(twin.records[1:]...)
			s.withheld = append(s.withheld, twin.records[0])
		}
	}
	s.adversary.foundRoom(s.mallory, named...)
	s.alice.admitted()
}

func (s *siege) addDevice() {
	by := s.drawSigner()
	device, request := s.adversary.newDevice(by.principal)
	s.deliver(request)
	s.offer(by.record(typeApprove, s.drawTime(), record{Device: device.id()}))
}

// plot prepares for the withdrawal: the stolen device or the member vouches for a newcomer. It shows that record now,
// or withholds it and names it in another one.
func (s *siege) plot() {
	if s.loot == noLoot {
		return
	}
	by := s.adversary.keys[0]
	var vouching, naming *record
	if s.loot == lootMembership {
		by = s.mallory
		vouching = s.adversary.addition(by, s.latest(typeRoot, pick(s.t, "accomplice", conspirators[1:])).principal)
		naming = s.adversary.removal(by, by.principal, vouching)
	} else {
		device, request := s.adversary.newDevice(by.principal)
		s.deliver(request)
		vouching = s.adversary.sign(by, typeApprove, record{Device: device.id()})
		if rapid.Bool().Draw(s.t, "poses as signed out") {
			s.deliver(s.adversary.sign(device, typeRetire, record{}))
		}
		ids := []string{vouching.id}
		typ := pick(s.t, "type", []string{typeReceipt, typeRevoke})
		naming = s.adversary.sign(by, typ, record{IDs: ids, Device: by.id(), Keeps: ids})
	}
	if rapid.Bool().Draw(s.t, "shown now") {
		s.deliver(vouching)
	} else {
		s.withheld = append(s.withheld, vouching)
		s.deliver(naming)
	}
}

// signAnything signs a record of any type, whose fields name any keys and records, including withheld ones.
func (s *siege) signAnything() {
	by, r := s.drawSigner(), record{}
	all := slices.Concat(s.ledger, s.withheld)
	signed := filter(all, func(r *record) bool { return r.By == by.id() })
	own := filter(all, func(r *record) bool { return r.User == by.User })
	types := []string{
		typeRevoke, typeGeneration, typeReceipt, typeAdd, typeRemove, typeApprove, typeRequest, typeRetire,
	}
	if s.loot == lootMembership {
		types = append([]string{typeAdd, typeRemove, typeAdd}, types...)
	}
	typ := pick(s.t, "type", types)
	switch typ {
	case typeRequest:
		r.Recipient = by.recipient()
	case typeApprove, typeRevoke:
		r.Device, r.Keeps = pick(s.t, "device", ofType(own, typeRequest)).By, idsOf(s.drawSome("keeps", signed))
		r.Receipts = pick(s.t, "receipts", []int64{0, 1, event.MaxSeq})
		if typ == typeRevoke && rapid.Bool().Draw(s.t, "also") {
			r.Also = []string{pick(s.t, "device", ofType(own, typeRequest)).By}
		}
	case typeReceipt:
		r.IDs = idsOf(s.drawSome("ids", signed))
	case typeGeneration:
		r = s.drawGeneration(own)
	case typeAdd:
		r = *s.adversary.addition(by, s.drawMember(all))
		r.After = idsOf(s.drawSome("after", ofType(all, typeRemove)))
		if rapid.Bool().Draw(s.t, "two members") {
			r.Members = append(r.Members, s.drawMember(all))
		}
	case typeRemove:
		r = *s.adversary.removal(by, s.drawMember(all), s.drawSome("keeps", ofType(all, typeAdd))...)
	}
	s.offer(by.record(typ, s.drawTime(), r))
}

// drawGeneration returns one with a new identity, or with the ciphertext of another. records are the user's.
func (s *siege) drawGeneration(records []*record) record {
	generations := ofType(records, typeGeneration)
	g := record{N: s.drawNumber(generations)}
	for _, request := range s.drawSome("for", ofType(records, typeRequest)) {
		g.For = append(g.For, request.By)
	}
	if rapid.Bool().Draw(s.t, "copied") {
		source := generations[len(generations)-1-rapid.IntRange(0, len(generations)-1).Draw(s.t, "age")]
		g.Recipient, g.Wrapped, g.After = source.Recipient, source.Wrapped, source.After
		if rapid.Bool().Draw(s.t, "shared") {
			g.N = source.N
		}
		if rapid.Bool().Draw(s.t, "with its revokes") {
			return g
		}
	} else {
		g.Recipient = s.adversary.newRecipient()
	}
	g.After = idsOf(s.drawSome("after", ofType(records, typeRevoke)))
	return g
}

// drawSigner prefers the loot, which comes first. Without any keys, the adversary makes up a device of bob's.
func (s *siege) drawSigner() *keyPair {
	if len(s.adversary.keys) == 0 {
		_, request := s.adversary.newDevice(principal{"bob", s.root})
		s.deliver(request)
	}
	return pick(s.t, "signer", s.adversary.keys)
}

func (s *siege) drawMember(records []*record) principal {
	roots := ofType(records, typeRoot)
	slices.Reverse(roots)
	return pick(s.t, "member", roots).principal
}

// drawSome returns all of the records, none, or any subset.
func (s *siege) drawSome(label string, records []*record) []*record {
	switch pick(s.t, label, []string{"all", "none", "some"}) {
	case "all":
		return records
	case "none":
		return nil
	}
	return filter(records, func(*record) bool { return rapid.Bool().Draw(s.t, label) })
}

func (s *siege) drawTime() int64 {
	now := s.now().UnixMilli()
	return pick(s.t, "time", []int64{now, 1, now + 2*replicationGrace.Milliseconds(), event.MaxSeq})
}

// drawNumber returns a counter near that of the latest record, or near a limit.
func (s *siege) drawNumber(records []*record) int64 {
	n := min(records[len(records)-1].N, event.MaxSeq-2)
	return pick(s.t, "n", []int64{n + 1, 0, n + 2, n, event.MaxSeq, 1, 1000, 5000, event.MaxSeq - 2})
}
