package state

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Some grants are records and not decisions in a room. They carry a warrant, which says where they were written and on
// whose authority: a one-time link or a retention policy rests on an administrator's role, and a bot or an invitation
// on a token. Such a grant is void if the region that withdrew the authority had not read its row.
//
// A shard judges a grant when it gets the grant or the withdrawal, and ends a void grant for good. The entry in the
// audit log follows from the warrant alone, so all regions write the same entry. Warrants need no seniority, so
// Basis.since_ts holds the time of the grant.

// administratorWarrant returns the warrant for the next row. It returns nil for an operator, whose name is "".
func (t *txn) administratorWarrant(user string) (*logpb.Warrant, *coded.Error, error) {
	if user == "" || t.version < versionDecisions {
		return nil, nil, nil
	}

	defer func() { t.basis = nil }()
	if refusal, err := t.actAsAdministrator(user); err != nil || refusal != nil {
		return nil, refusal, err
	}
	t.basis.SinceTs = t.now
	return &logpb.Warrant{Origin: t.origin(), Basis: t.basis}, nil, nil
}

// auditVoid adds a void grant to the audit log. subject contains additional fields for the entry's request, each
// preceded by a comma.
func (t *txn) auditVoid(w *logpb.Warrant, action, subject string) error {
	b := w.GetBasis()
	return t.addAudit(&logpb.AuditEntry{
		Time:            b.GetSinceTs()*1000 + 999,
		Id:              fmt.Sprintf("%s/%d/%d", w.GetOrigin(), t.s.meta.GetBootstrap().GetShard(), b.GetRow()),
		Region:          event.RegionOf(w.GetOrigin()),
		Who:             b.GetUser(),
		IsAdministrator: b.GetRank() == logpb.Basis_ADMINISTRATOR,
		IsFinished:      true,
		Action:          UndoAction,
		Request:         fmt.Sprintf(`{"action":%q%s}`, action, subject),
	})
}

func aboutUser(user string) string { return fmt.Sprintf(`,"user":%q`, user) }

// aboutRoom returns the subject for a room, which may be nil. It never names a pinned room, because all regions get the
// entry.
func aboutRoom(conv []byte) string {
	switch room, err := event.ConvFromBytes(conv); {
	case err != nil:
		return ""
	case room.IsPinned():
		return `,"pinned":true`
	default:
		return fmt.Sprintf(`,"room":%q`, room.String())
	}
}

// hasLostAdministrator reports whether the decisions about an administrator's account void a warrant, which may be nil.
// If they don't, a later decision may, so it indexes the record's key for judgeWarrantsOf.
func (t *txn) hasLostAdministrator(w *logpb.Warrant, key []byte) (bool, error) {
	if w == nil || t.version < versionDecisions {
		return false, nil
	}
	account, err := t.Account(w.GetBasis().GetUser())
	if err != nil || !t.isBacked(authority.NewLedger(account.GetDecisions()), w.GetOrigin(), w.GetBasis()) {
		return err == nil, err
	}
	return false, t.set(authoredKey(account.GetUser(), key), nil)
}

// judgeWarrantsOf re-judges the one-time links and retention policies that rest on a user's role.
func (t *txn) judgeWarrantsOf(user string) error {
	logins, loginsErr := t.authoredBy(user, tableLogin)
	policies, err := t.authoredBy(user, tableRetention)

	for _, key := range logins {
		l, readErr := t.storedLogin(string(key[1:]))
		err = errors.Join(err, readErr, t.mergeLogin(l))
	}
	for _, key := range policies {
		x, readErr := t.retention(key[1:])
		err = errors.Join(err, readErr)
		if x != nil {
			err = errors.Join(err, t.mergeRetention(x))
		}
	}
	return errors.Join(err, loginsErr)
}

// endVoidLinks removes the void links of l. If a void link was used, its holder may have set any of the credentials,
// and the earlier credentials are gone. The login is then erased, so that the user needs another link.
func (t *txn) endVoidLinks(l *logpb.Login) error {
	for i, f := range l.GetFields() {
		switch isVoid, err := t.hasLostAdministrator(t.warrantToJudge(f), loginKey(l.GetUser())); {
		case err != nil:
			return err
		case !isVoid || f.GetStamp() <= l.GetErased():
			continue
		case f.GetName() == FieldReset:
			l.Erased = LatestLoginStamp(l)
			if err := t.announceSignOut(l.GetUser(), l.GetErased()); err != nil {
				return err
			}
		default:
			l.Fields[i] = endedLink(f)
		}

		if err := t.auditVoid(f.GetWarrant(), "/reset-link", aboutUser(l.GetUser())); err != nil {
			return err
		}
	}
	return nil
}

// extendErasure makes the erasure of a reset cover everything that the merged copies of l have gained since that reset.
// The erasure may arrive before the withdrawal that has caused it, and then leaves no warrant to judge.
func (t *txn) extendErasure(l *logpb.Login, copies ...*logpb.Login) {
	for _, c := range copies {
		reset := LoginField(c, FieldReset)
		isErased := reset != nil && reset.GetStamp() <= l.GetErased() && bytes.Equal(c.GetClaim(), l.GetClaim())
		if isErased && t.version >= versionDecisions {
			l.Erased = max(l.GetErased(), LatestLoginStamp(c))
		}
	}
}

// endedLink returns the field that replaces all copies of a link, but no later link.
func endedLink(f *logpb.LoginField) *logpb.LoginField {
	return &logpb.LoginField{Name: f.GetName(), Stamp: f.GetStamp(), Expires: f.GetExpires(), Removed: true}
}

// tokenWarrant completes the warrant in a user's command, which names only the token and generation, for the next row.
func (t *txn) tokenWarrant(user string, w *logpb.Warrant) *logpb.Warrant {
	if w == nil || t.version < versionDecisions {
		return nil
	}
	basis := &logpb.Basis{User: user, Row: t.s.meta.GetRows() + 1, SinceTs: t.now}
	return &logpb.Warrant{
		Origin: t.origin(), Basis: basis, TokenId: w.GetTokenId(), Issued: w.GetIssued(), Generation: w.GetGeneration(),
	}
}

// grantorPrefix returns the prefix of the keys in tableTokenUse for the user who has made a grant with a token.
func grantorPrefix(tokenID string) []byte { return tokenUsePrefix("\x00" + tokenID) }

// hasLostToken reports whether a stored revocation voids a warrant, which may be nil. If none does, a later revocation
// may, so it indexes the token for endVoidGrants.
func (t *txn) hasLostToken(w *logpb.Warrant) (bool, error) {
	if w == nil || t.version < versionDecisions {
		return false, nil
	}

	user := w.GetBasis().GetUser()
	x, err := t.Revocation(&logpb.Revocation{User: user})
	if err != nil || voids(x, w) || w.GetTokenId() == "" {
		return voids(x, w), err
	}

	x, err = t.Revocation(&logpb.Revocation{TokenId: w.GetTokenId()})
	return voids(x, w), errors.Join(err, t.set(append(grantorPrefix(w.GetTokenId()), user...), nil))
}

// voids reports whether a revocation covers the token of a warrant, and its region had not read the grant. Both may be
// nil.
func voids(x *logpb.Revocation, w *logpb.Warrant) bool {
	isCovered := x.GetUser() == w.GetBasis().GetUser() && w.GetIssued() <= x.GetUpto()
	if x.GetTokenId() != "" {
		isCovered = x.GetTokenId() == w.GetTokenId()
	}
	return w != nil && isCovered && !hadRead(x.GetRows(), w.GetOrigin(), w.GetBasis().GetRow())
}

// endVoidGrants ends the stored bots and invitations that a revocation voids.
func (t *txn) endVoidGrants(x *logpb.Revocation) error {
	if len(x.GetRows()) == 0 || t.version < versionDecisions {
		return nil
	}
	if x.GetTokenId() == "" {
		return t.endVoidGrantsOf(x.GetUser(), x)
	}

	var users []string
	prefix := grantorPrefix(x.GetTokenId())
	err := t.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		users = append(users, string(key[len(prefix):]))
		return true, nil
	})

	for _, user := range users {
		err = errors.Join(err, t.endVoidGrantsOf(user, x))
	}
	return err
}

func (t *txn) endVoidGrantsOf(user string, x *logpb.Revocation) error {
	bots, err := t.Bots(user)
	for _, b := range bots {
		if !b.GetRemoved() && voids(x, b.GetWarrant()) {
			err = errors.Join(err, t.removeVoidBot(b))
		}
	}

	return errors.Join(err, t.eachRoomOf(user, func(c *conversation, _ *logpb.Membership) error {
		all, err := t.Invitations(c.id)
		for _, invitation := range all {
			if voids(x, invitation.GetWarrant()) {
				err = errors.Join(err, t.deleteInvitation(invitation), t.auditVoidInvitation(invitation))
			}
		}
		return err
	}))
}

func (t *txn) auditVoidInvitation(x *logpb.Invitation) error {
	return t.auditVoid(x.GetWarrant(), "/invitations", aboutRoom(x.GetConv()))
}

// withRows returns a copy of a revocation that this region writes, with the region's read position in each log.
func (t *txn) withRows(x *logpb.Revocation) (*logpb.Revocation, error) {
	if t.version < versionDecisions {
		return x, nil
	}
	rows, err := t.readPositions()
	x = proto.CloneOf(x)
	x.Rows = lowestRows(rows, nil)
	return x, err
}

// lowestRows returns the positions up to which two regions had both read, sorted by origin. A log without a position
// counts as read.
func lowestRows(a, b []*logpb.Pos) []*logpb.Pos {
	all := slices.Concat(a, b)
	slices.SortFunc(all, func(p, q *logpb.Pos) int {
		return cmp.Or(strings.Compare(p.GetOrigin(), q.GetOrigin()), cmp.Compare(p.GetSeq(), q.GetSeq()))
	})
	return slices.CompactFunc(all, func(p, q *logpb.Pos) bool { return p.GetOrigin() == q.GetOrigin() })
}
