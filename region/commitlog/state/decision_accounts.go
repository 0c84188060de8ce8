package state

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Deactivations, reactivations, promotions and demotions are decisions too (decision.go). An account record contains
// the decisions about its user, so every shard of every region stores all of them and reaches the same verdicts. A
// changed verdict updates the account's deactivation and reactivation times, and restores or hides the administrator
// role. It also causes the user's own decisions, about accounts and in rooms, to be judged again.

// UndoAction is the action of the audit log entries that report an undone decision.
const UndoAction = "/undo"

const (
	// maxAccountDecisions is how many decisions an account may have before administrators can add only restrictions.
	maxAccountDecisions = 1000
	// maxRepeatedRestrictions is how many no-op restrictions an account may have once it has reached
	// maxAccountDecisions.
	maxRepeatedRestrictions = 250
)

func activeRight(a *logpb.Account) authority.Right {
	return authority.Right{Kind: logpb.Right_ACTIVE_ACCOUNT, User: a.GetUser()}
}

func roleRight(a *logpb.Account) authority.Right {
	return authority.Right{Kind: logpb.Right_ADMINISTRATOR_ROLE, User: a.GetUser()}
}

// HasLostRole reports whether the decisions about an account deny its user the administrator role.
func HasLostRole(a *logpb.Account) bool {
	if len(a.GetDecisions()) == 0 {
		return false
	}
	isHeld, isKnown := authority.NewLedger(a.GetDecisions()).Holds(roleRight(a))
	return isKnown && !isHeld
}

// countDeactivations returns how many deactivations an account has, void ones included.
func countDeactivations(a *logpb.Account) (n uint32) {
	for _, d := range a.GetDecisions() {
		if x := d.GetChanges()[0]; x.GetRight() == logpb.Right_ACTIVE_ACCOUNT && !x.GetIsGrant() {
			n++
		}
	}
	return n
}

// Decide adds a decision to an account that was read from a shard. origin identifies the log that makes the decision,
// and at is in Unix milliseconds. It returns a refusal if the account has too many decisions.
func Decide(a *logpb.Account, origin string, at int64, basis *logpb.Basis, changes ...*logpb.RightChange) error {
	if basis.GetRank() == logpb.Basis_ADMINISTRATOR && !hasRoomFor(a, &logpb.Decision{Changes: changes}) {
		return refuseWith(coded.Conflict, sentence.AccountChangedTooOften).Refusal
	}

	seq := uint64(max(at, 2))
	for _, p := range a.GetKnown() {
		seq = max(seq, p.GetSeq()+1)
	}
	basis.Row = seq
	seen := logpb.ToCursor(a.GetKnown())
	seen = seen.With(origin, max(seen.Get(origin), 1)) // an empty cursor would cover all earlier decisions

	a.Decisions = append(a.Decisions, &logpb.Decision{
		Origin: origin, Seq: seq, Ts: int64(seq), Seen: logpb.FromCursor(seen), Basis: basis, Changes: changes,
	})
	return nil
}

// IsRepeatedGrant reports whether a grant on an account needs no decision: it changes nothing, and the same author has
// already made the same grant after seeing all other decisions about both accounts. Whatever voids or overrides the
// earlier grant would do the same to this one. author is nil for an operator.
func IsRepeatedGrant(a, author *logpb.Account, basis *logpb.Basis, changes ...*logpb.RightChange) bool {
	if len(changes) != 1 || !changes[0].GetIsGrant() || !changes[0].GetWasHeld() || len(a.GetDecisions()) == 0 {
		return false
	}

	last := a.GetDecisions()[len(a.GetDecisions())-1]
	earlier := last.GetChanges()[0]
	isSameGrant := earlier.GetIsGrant() && earlier.GetRight() == changes[0].GetRight() && !earlier.GetIsVoid()
	if !isSameGrant || last.GetBasis().GetUser() != basis.GetUser() {
		return false
	}

	isUnseen := func(d *logpb.Decision) bool { return !authority.HasSeen(last, d) && !proto.Equal(d, last) }
	return !slices.ContainsFunc(a.GetDecisions(), isUnseen) && !slices.ContainsFunc(author.GetDecisions(), isUnseen)
}

// hasRoomFor reports whether an administrator may add a decision to an account. There is always room for a decision
// that revokes a held right. The right must be granted again before it can be revoked again, so the number of decisions
// stays bounded.
func hasRoomFor(a *logpb.Account, d *logpb.Decision) bool {
	if len(a.GetDecisions()) < maxAccountDecisions {
		return true
	}

	isRepeat := func(d *logpb.Decision) bool {
		return restricts(d) && !slices.ContainsFunc(d.GetChanges(), (*logpb.RightChange).GetWasHeld)
	}
	repeats := 0
	for _, earlier := range a.GetDecisions() {
		if isRepeat(earlier) {
			repeats++
		}
	}

	return restricts(d) && (!isRepeat(d) || repeats < maxRepeatedRestrictions)
}

// AccountToChange is like Account, but also sets Account.known, which Decide needs.
func (r Reader) AccountToChange(user string) (*logpb.Account, error) {
	a, err := r.Account(user)
	meta, metaErr := r.Meta()
	a.Known = meta.GetAccountDecisions()
	return a, errors.Join(err, metaErr)
}

func checkDecisions(decisions []*logpb.Decision) error {
	for _, d := range decisions {
		err := cmp.Or(event.CheckOrigin(d.GetOrigin()), logpb.ToCursor(d.GetSeen()).Check())
		if err != nil || d.GetSeq() == 0 || d.GetSeq() > event.MaxSeq || len(d.GetChanges()) == 0 {
			return errors.Join(errors.New("decisions: want an origin, a number and changes"), err)
		}
	}
	return nil
}

// byIdentity sorts the decisions of an account. Two commands of one region may be assigned the same sequence number.
func byIdentity(a, b *logpb.Decision) int {
	x, y := a.GetChanges()[0], b.GetChanges()[0]
	return cmp.Or(
		authority.Order(a, b),
		strings.Compare(a.GetBasis().GetUser(), b.GetBasis().GetUser()),
		cmp.Compare(x.GetRight(), y.GetRight()),
		strings.Compare(fmt.Sprint(x.GetIsGrant()), fmt.Sprint(y.GetIsGrant())),
	)
}

// addAccountDecisions adds the received decisions that an account lacks, and returns the added decisions. A command may
// carry decisions that were read from another shard. In that case, this region's decisions get this shard's read
// positions, and other regions' decisions are skipped because they arrive over this shard's links.
func (t *txn) addAccountDecisions(a *logpb.Account, received []*logpb.Decision, isReplicated bool) (
	added []*logpb.Decision, err error,
) {
	for _, d := range received {
		i, isKnown := slices.BinarySearchFunc(a.GetDecisions(), d, byIdentity)
		if t.version < versionDecisions || isKnown || (!isReplicated && event.RegionOf(d.GetOrigin()) != t.s.region) {
			continue
		}

		d = proto.CloneOf(d)
		if !isReplicated {
			if d.Rows, err = t.readPositions(); err != nil {
				return nil, err
			}
		}
		for _, x := range d.GetChanges() {
			x.IsVoid = false // until this region has judged it
		}

		if author := t.accountBehind(d); author != "" {
			err = errors.Join(err, t.set(authoredKey(author, accountKey(a.GetUser())), nil))
		}
		a.Decisions = slices.Insert(a.Decisions, i, d)
		added = append(added, d)
	}

	t.s.meta.AccountDecisions = raiseToCover(t.s.meta.GetAccountDecisions(), added)
	return added, err
}

// judgeAccount judges the decisions of an account. It returns the rights affected by the added decisions and by changed
// verdicts. It also reads the accounts of the decisions' authors and, transitively, of anyone who has made a decision
// about an author.
func (t *txn) judgeAccount(a *logpb.Account, added []*logpb.Decision) (map[authority.Right]bool, error) {
	all := slices.Clone(a.GetDecisions())
	isRead := map[string]bool{a.GetUser(): true, "": true}
	for i := 0; i < len(all); i++ {
		if author := t.accountBehind(all[i]); !isRead[author] {
			other, err := t.Account(author)
			if err != nil {
				return nil, err
			}
			all = append(all, other.GetDecisions()...)
			isRead[author] = true
		}
	}

	touched := make(map[authority.Right]bool)
	ledger := authority.NewLedger(all)
	ledger.SkipsSpareGrants = t.version >= versionSpareGrants
	for _, x := range ledger.Resolve(t.needsOf) {
		if x.GetUser() == a.GetUser() {
			touched[authority.RightOf(x.RightChange)] = true
		}
	}

	for _, d := range added {
		for _, x := range d.GetChanges() {
			touched[authority.RightOf(x)] = true
		}
	}
	return touched, nil
}

// alignTimes adjusts an account's deactivation and reactivation times to agree with the verdict on its decisions.
func alignTimes(a *logpb.Account) {
	switch isActive, _ := authority.NewLedger(a.GetDecisions()).Holds(activeRight(a)); {
	case isActive && IsDeactivated(a):
		a.Reactivated = a.GetDeactivated() + 1
	case !isActive && !IsDeactivated(a):
		a.Deactivated = max(a.GetReactivated(), 1)
	}
}

// restoreRole gives the administrator role back after a void demotion or deactivation. Taking the role away needs no
// write, because currentLogin hides it.
func (t *txn) restoreRole(a *logpb.Account) error {
	if len(a.GetDecisions()) == 0 || !t.isShardOf(a.GetUser()) {
		return nil
	}

	ledger := authority.NewLedger(a.GetDecisions())
	isVoidRestriction := func(c *authority.Change) bool { return c.GetIsVoid() && !c.GetIsGrant() }
	if HasLostRole(a) || !slices.ContainsFunc(ledger.Changes(roleRight(a)), isVoidRestriction) {
		return nil
	}

	l, err := t.currentLogin(a.GetUser())
	if err != nil || LoginField(l, FieldAdministrator) != nil {
		return err
	}
	_, err = t.changeLogin(&logpb.LoginChange{User: a.GetUser(), Set: []*logpb.LoginField{{Name: FieldAdministrator}}})
	return err
}

// auditUndone adds an entry to the audit log for each decision of an account that is void, or that a concurrent
// restriction has overridden. All regions write the same entries, which merge.
func (t *txn) auditUndone(a *logpb.Account) (err error) {
	if t.s.meta.GetBootstrap().GetShard() != 0 {
		return nil
	}

	ledger := authority.NewLedger(a.GetDecisions())
	for _, d := range a.GetDecisions() {
		x := d.GetChanges()[0]
		winner := ledger.Restriction(authority.RightOf(x))
		if !x.GetIsVoid() && (!x.GetIsGrant() || winner == nil || !authority.Conflict(d, winner.Of, t.needsOf)) {
			continue
		}

		err = errors.Join(err, t.addAudit(&logpb.AuditEntry{
			Time: d.GetTs()*1000 + 999, Id: fmt.Sprintf("%s/%d/%s", d.GetOrigin(), d.GetSeq(), a.GetUser()),
			Region: event.RegionOf(d.GetOrigin()), Who: cmp.Or(d.GetBasis().GetUser(), "operator"),
			IsAdministrator: d.GetBasis().GetRank() == logpb.Basis_ADMINISTRATOR, IsFinished: true,
			Action: UndoAction, Request: fmt.Sprintf(`{"action":%q,"user":%q}`, actionOf(x), a.GetUser()),
		}))
	}
	return err
}

// actionOf returns the API path of the command whose first change is x.
func actionOf(x *logpb.RightChange) string {
	switch isRole := x.GetRight() == logpb.Right_ADMINISTRATOR_ROLE; {
	case isRole && x.GetIsGrant():
		return "/promote"
	case isRole:
		return "/demote"
	case x.GetIsGrant():
		return "/reactivate"
	}
	return "/deactivate"
}

// authoredBy returns the keys in table that depend on a user's account. They identify the user's decisions in rooms, or
// records that contain one of the user's decisions or warrants.
func (r Reader) authoredBy(user string, table byte) (keys [][]byte, err error) {
	prefix := authoredKey(user, []byte{table})
	err = r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		keys = append(keys, slices.Clone(key[len(prefix)-1:]))
		return true, nil
	})
	return keys, err
}

// judgeRoomsOf settles the rooms in which a change of a user's account voids a decision, or makes it valid again.
func (t *txn) judgeRoomsOf(user string) error {
	keys, err := t.authoredBy(user, tableDecision)
	if err != nil {
		return err
	}

	for _, key := range keys {
		d := &logpb.Decision{}
		_, err := t.get(key, d)
		lacksAccount, accountErr := t.lacksAccount(d)
		if err := errors.Join(err, accountErr); err != nil {
			return err
		}
		if lacksAccount == d.GetLacksAccount() {
			continue
		}

		d.LacksAccount = lacksAccount
		c, err := t.loadConversation(event.Conv(key[1:]))
		if err = errors.Join(err, t.put(key, d)); err != nil || c == nil {
			return err
		}
		t.unsettle(c, d)
	}
	return t.settleAll()
}

// judgeAccountsOf re-judges the accounts about which a user has made decisions.
func (t *txn) judgeAccountsOf(user string) error {
	keys, err := t.authoredBy(user, tableAccount)
	for _, key := range keys {
		err = errors.Join(err, t.mergeAccount(&logpb.Account{User: string(key[1:])}, true))
	}
	return err
}

// actForDeactivation makes the events that hand over a room depend on the deactivation of its owner.
func (t *txn) actForDeactivation(a *logpb.Account) {
	t.basis = nil
	if x := authority.NewLedger(a.GetDecisions()).Restriction(activeRight(a)); x != nil {
		cause := &logpb.Pos{Origin: x.Of.GetOrigin(), Seq: x.Of.GetSeq()}
		t.basis = &logpb.Basis{User: a.GetUser(), Row: t.s.meta.GetRows() + 1, Deactivation: cause}
		t.basis.IsPerson = IsPerson(a)
	}
}
