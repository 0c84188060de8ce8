package state

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Deactivations, reactivations, promotions and demotions are decisions too (decisions.go). An account has those about
// its user, so every shard of every region has them all, and judges them alike. A new verdict moves the account's
// times, gives or hides the role, and reaches the decisions that the user has taken, about accounts and in rooms.

// UndoAction is the action of the entries in the audit log that say which decision was undone.
const UndoAction = "/undo"

const (
	// maxAccountDecisions is how many decisions an account may have before administrators can add only restrictions.
	maxAccountDecisions = 1000
	// maxRepeatedRestrictions is how many restrictions that changed nothing such an account may have.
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

// Decide adds a decision of the log with an origin to an account that a shard has returned. at is in Unix
// milliseconds. It returns a Refusal if the account has too many.
func Decide(a *logpb.Account, origin string, at int64, basis *logpb.Basis, changes ...*logpb.RightChange) error {
	if basis.GetRank() == logpb.Basis_ADMINISTRATOR && !hasRoomFor(a, &logpb.Decision{Changes: changes}) {
		return refuse(Conflict, "This account has been changed too often. Ask an operator.").Refusal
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
// made it before, in the knowledge of all other decisions about both accounts. Whatever voids or overrides the earlier
// grant would do the same to this one. author is nil for an operator.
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

// hasRoomFor reports whether an administrator may add a decision to an account. There is always room for one that takes
// a right away. Another of those needs a grant first, so the account stays bounded.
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

// AccountToChange is Account with what Decide needs.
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

// byIdentity sorts the decisions of an account. Two commands of one region may take the same number.
func byIdentity(a, b *logpb.Decision) int {
	x, y := a.GetChanges()[0], b.GetChanges()[0]
	return cmp.Or(
		authority.Order(a, b),
		strings.Compare(a.GetBasis().GetUser(), b.GetBasis().GetUser()),
		cmp.Compare(x.GetRight(), y.GetRight()),
		strings.Compare(fmt.Sprint(x.GetIsGrant()), fmt.Sprint(y.GetIsGrant())),
	)
}

// addAccountDecisions adds the new ones of some decisions to an account, and returns them. A command may have read them
// in another shard. Those of this log then get this shard's positions, and the others come by this shard's links.
func (t *txn) addAccountDecisions(a *logpb.Account, received []*logpb.Decision, isReplicated bool) (
	added []*logpb.Decision, err error,
) {
	for _, d := range received {
		i, isKnown := slices.BinarySearchFunc(a.GetDecisions(), d, byIdentity)
		if t.version < VersionDecisions || isKnown || (!isReplicated && event.RegionOf(d.GetOrigin()) != t.s.region) {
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
		if author := accountBehind(d); author != "" {
			err = errors.Join(err, t.set(authoredKey(author, accountKey(a.GetUser())), nil))
		}
		a.Decisions, added = slices.Insert(a.Decisions, i, d), append(added, d)
	}
	t.s.meta.AccountDecisions = raiseToCover(t.s.meta.GetAccountDecisions(), added)
	return added, err
}

// judgeAccount judges the decisions of an account, and returns the rights of the added ones and of those with a new
// verdict. It reads the accounts of their authors, and of those who have decided about the authors.
func (t *txn) judgeAccount(a *logpb.Account, added []*logpb.Decision) (map[authority.Right]bool, error) {
	all, isRead := slices.Clone(a.GetDecisions()), map[string]bool{a.GetUser(): true, "": true}
	for i := 0; i < len(all); i++ {
		if author := accountBehind(all[i]); !isRead[author] {
			other, err := t.Account(author)
			if err != nil {
				return nil, err
			}
			all, isRead[author] = append(all, other.GetDecisions()...), true
		}
	}
	touched := make(map[authority.Right]bool)
	ledger := authority.NewLedger(all)
	ledger.SkipsSpareGrants = t.version >= VersionSpareGrants
	for _, x := range ledger.Resolve(needsOf) {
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

// alignTimes makes the times of an account say what its decisions say.
func alignTimes(a *logpb.Account) {
	switch isActive, _ := authority.NewLedger(a.GetDecisions()).Holds(activeRight(a)); {
	case isActive && IsDeactivated(a):
		a.Reactivated = a.GetDeactivated() + 1
	case !isActive && !IsDeactivated(a):
		a.Deactivated = max(a.GetReactivated(), 1)
	}
}

// restoreRole gives the administrator role back after a void demotion or deactivation. Hiding it needs no write: see
// currentLogin.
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
// restriction has beaten. All regions write the same entries, which merge.
func (t *txn) auditUndone(a *logpb.Account) (err error) {
	if t.s.meta.GetBootstrap().GetShard() != 0 {
		return nil
	}
	ledger := authority.NewLedger(a.GetDecisions())
	for _, d := range a.GetDecisions() {
		x := d.GetChanges()[0]
		winner := ledger.Restriction(authority.RightOf(x))
		if !x.GetIsVoid() && (!x.GetIsGrant() || winner == nil || !authority.Conflict(d, winner.Of, needsOf)) {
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

// actionOf returns the path of the command that has a change first.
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

// authoredBy returns the keys in a table that rest on a user's account: those of decisions in rooms, or of records with
// such a decision or warrant.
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

// judgeAccountsOf judges the accounts again about which a user has decided.
func (t *txn) judgeAccountsOf(user string) error {
	keys, err := t.authoredBy(user, tableAccount)
	for _, key := range keys {
		err = errors.Join(err, t.mergeAccount(&logpb.Account{User: string(key[1:])}, true))
	}
	return err
}

// actForDeactivation makes the events that hand over a room rest on the deactivation of its owner.
func (t *txn) actForDeactivation(a *logpb.Account) {
	t.basis = nil
	if x := authority.NewLedger(a.GetDecisions()).Restriction(activeRight(a)); x != nil {
		cause := &logpb.Pos{Origin: x.Of.GetOrigin(), Seq: x.Of.GetSeq()}
		t.basis = &logpb.Basis{User: a.GetUser(), Row: t.s.meta.GetRows() + 1, Deactivation: cause}
	}
}
