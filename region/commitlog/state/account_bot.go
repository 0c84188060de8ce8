package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Every region stores all bots, so that each can check their tokens. A removed bot is kept with its hash: no region
// then accepts its token because of an older record, and its name can be distinguished from a person's name.
//
// A bot is suspended when its creator's generation ends. Its token is then invalid, but it keeps its name, its scope
// and its rooms, and the creator can give it a new token.

const (
	// maxBots is how many bots a user may have.
	maxBots = 100
	// MaxBotConvs is how many conversations the token of a bot can be limited to.
	MaxBotConvs = 50
)

// The values of Bot.access. An empty value permits both reading and writing.
const (
	AccessRead  = "read"
	AccessWrite = "write"
)

// BotUser returns the user name of a bot. No other user can create a bot with that name.
func BotUser(creator, name string) string { return creator + ":" + name }

// BotCreator returns the user who has created a bot. For a user who may be a person, use Reader.CreatorOf.
func BotCreator(bot string) string { return bot[:max(0, strings.LastIndexByte(bot, ':'))] }

// MayBeBot reports whether a name has the form of a bot's name. A person's name may have it too: see account_people.go.
func MayBeBot(user string) bool { return BotCreator(user) != "" }

// Bots returns a user's bots, including removed bots, sorted by name. Bots that ended when the user was deactivated are
// marked as removed, but keep their other fields. Bots whose names people have taken are left out.
func (r Reader) Bots(creator string) ([]*logpb.Bot, error) {
	account, err := r.Account(creator)
	if err != nil {
		return nil, err
	}

	var all []*logpb.Bot
	prefix := botKey(BotUser(creator, ""))
	err = r.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		b := &logpb.Bot{}
		if err := b.UnmarshalVT(value); err != nil {
			return false, err
		}
		actual, err := r.CreatorOf(b.GetUser())
		if actual == creator { // the prefix also matches the bots of a person whose name starts with it
			b.Removed = hasEnded(b, account)
			all = append(all, b)
		}
		return true, err
	})
	return all, err
}

// hasEnded reports whether a bot was removed, or its creator deactivated since it was created.
func hasEnded(b *logpb.Bot, creator *logpb.Account) bool {
	return b.GetRemoved() || b.GetCreatorDeactivated() < creator.GetDeactivated()
}

// isActive reports whether a bot is neither removed nor suspended.
func isActive(b *logpb.Bot) bool { return !b.GetRemoved() && !b.GetSuspended() }

// BotTokenRevocation returns a revocation that covers a bot's current token, but no later token.
func BotTokenRevocation(b *logpb.Bot) *logpb.Revocation {
	return &logpb.Revocation{User: b.GetUser(), Upto: b.GetCreated() / 1000}
}

func botKey(user string) []byte { return append([]byte{tableBot}, user...) }

func checkBot(b *logpb.Bot) error {
	switch {
	case event.CheckUser(b.GetUser()) != nil || !MayBeBot(b.GetUser()):
		return errors.New("name: want the name of a bot")
	case len(b.GetHash()) != sha256.Size:
		return errors.New("hash of a bot's token: want 32 bytes")
	case len(b.GetConvs()) > MaxBotConvs:
		return errors.New("convs: too many")
	case b.GetTs() < 0:
		return errors.New("ts of a bot: want Unix milliseconds")
	}
	return nil
}

// putBot creates a bot, or removes it if there is no hash.
func (t *txn) putBot(b *logpb.Bot) (Result, error) {
	old := &logpb.Bot{}
	isKnown, err := t.get(botKey(b.GetUser()), old)
	if err != nil {
		return Result{}, err
	}
	creator, err := t.Account(BotCreator(b.GetUser()))
	if err != nil {
		return Result{}, err
	}

	isBot, err := t.isBot(b.GetUser())
	if err != nil {
		return Result{}, err
	}
	mayCreate, err := t.MayCreateBots(creator.GetUser())
	if err != nil {
		return Result{}, err
	}

	exists := isKnown && isBot && !hasEnded(old, creator)
	ts := max(t.now, old.GetTs()+1)
	switch {
	case len(b.GetHash()) == 0 && !exists:
		return refuseWith(coded.NotFound, sentence.BotNotFound), nil
	case len(b.GetHash()) == 0:
		return Result{}, t.addBot(&logpb.Bot{User: b.GetUser(), Hash: old.GetHash(), Removed: true, Ts: ts})
	case IsDeactivated(creator):
		return refuseDeactivated(creator.GetUser()), nil
	case exists:
		return refuseWith(coded.Conflict, sentence.BotNameTaken), nil
	case !mayCreate:
		return Result{Refusal: RefuseBotsOf(creator.GetUser())}, nil
	}

	b = &logpb.Bot{
		User:               b.GetUser(),
		Hash:               b.GetHash(),
		Convs:              b.GetConvs(),
		Access:             b.GetAccess(),
		Created:            b.GetCreated(),
		Ts:                 ts,
		CreatorDeactivated: creator.GetDeactivated(),
		Warrant:            t.tokenWarrant(creator.GetUser(), b.GetWarrant()),
	}
	if err := checkBot(b); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	all, err := t.Bots(BotCreator(b.GetUser()))
	if err != nil {
		return Result{}, err
	}
	if refusal := CheckBotLimit(all); refusal != nil {
		return Result{Refusal: refusal}, nil
	}
	return Result{}, t.addBot(b)
}

// renewBot gives a suspended bot a new token.
func (t *txn) renewBot(x *logpb.Bot) (Result, error) {
	all, err := t.Bots(BotCreator(x.GetUser()))
	if err != nil {
		return Result{}, err
	}
	b, refusal := FindSuspendedBot(all, x.GetUser())
	if refusal != nil {
		return Result{Refusal: refusal}, nil
	}

	b.Hash = x.GetHash()
	b.Created = x.GetCreated()
	b.Suspended = false
	b.Ts = max(t.now, b.GetTs()+1)
	b.Warrant = t.tokenWarrant(BotCreator(b.GetUser()), x.GetWarrant())
	if err := checkBot(b); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	return Result{}, t.addBot(b)
}

// FindSuspendedBot returns a suspended bot from a result of Bots, or the reason why it can't get a new token.
func FindSuspendedBot(all []*logpb.Bot, user string) (*logpb.Bot, *coded.Error) {
	i := slices.IndexFunc(all, func(b *logpb.Bot) bool { return b.GetUser() == user && !b.GetRemoved() })
	switch {
	case i < 0:
		return nil, refuseWith(coded.NotFound, sentence.BotNotFound).Refusal
	case !all[i].GetSuspended():
		return nil, refuseWith(coded.Conflict, sentence.BotNotSuspended).Refusal
	}
	return all[i], nil
}

// CheckBotLimit returns a refusal if a user has reached the limit on bots. all is the result of Bots for that user.
func CheckBotLimit(all []*logpb.Bot) *coded.Error {
	if n := len(slices.DeleteFunc(slices.Clone(all), (*logpb.Bot).GetRemoved)); n >= maxBots {
		return refuseWith(coded.Conflict, sentence.BotLimit(maxBots)).Refusal
	}
	return nil
}

// addBot stores a bot unless there is a later record, and writes a row for the destinations, or for all regions if
// there are none.
func (t *txn) addBot(b *logpb.Bot, destinations ...string) error {
	old := &logpb.Bot{}
	isKnown, err := t.get(botKey(b.GetUser()), old)
	if err != nil || (isKnown && compareBots(b, old) <= 0) {
		return err
	}

	isVoid, err := t.hasLostToken(b.GetWarrant())
	if err != nil {
		return err
	}
	if isVoid {
		return t.removeVoidBot(b)
	}
	if isPast, err := t.hasGenerationEnded(BotCreator(b.GetUser()), b.GetWarrant().GetGeneration()); err != nil {
		return err
	} else if isPast && isActive(b) {
		return t.suspendBot(b)
	}

	isBot, err := t.isBot(b.GetUser())
	if err != nil {
		return err
	}
	if isBot && b.GetSuspended() && t.version >= versionGenerations {
		// End the bot's sessions. The revocation isn't stored, because the bot's record implies it.
		err = t.addRow(&RecordChanged{BotTokenRevocation(b)}, t.s.region)
	}
	err = errors.Join(err, t.put(botKey(b.GetUser()), b), t.addRow(&RecordChanged{b}, destinations...))
	return errors.Join(err, t.noticeCollision(b.GetUser()))
}

// suspendBot suspends a bot whose generation has ended. All regions write the same record.
func (t *txn) suspendBot(b *logpb.Bot) error {
	b = proto.CloneOf(b)
	b.Suspended = true
	b.Ts = b.GetTs() + 1
	return t.addBot(b)
}

// removeVoidBot removes a bot whose warrant is void. All regions write the same record.
func (t *txn) removeVoidBot(b *logpb.Bot) error {
	removed := &logpb.Bot{User: b.GetUser(), Hash: b.GetHash(), Removed: true, Ts: b.GetTs() + 1}
	if err := t.addBot(removed); err != nil {
		return err
	}

	isBot, err := t.isBot(b.GetUser())
	if isBot { // otherwise the sessions are a person's
		err = t.endSessionsOf(b.GetUser())
	}
	return errors.Join(err, t.auditVoid(b.GetWarrant(), "/bots", aboutUser(b.GetUser())))
}

// compareBots orders the records of a bot. Two regions may write records with the same time. All regions then select
// the same record, and prefer a removal.
func compareBots(a, b *logpb.Bot) int {
	removed := func(b *logpb.Bot) int {
		if b.GetRemoved() {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(a.GetTs(), b.GetTs()), cmp.Compare(removed(a), removed(b)),
		bytes.Compare(a.GetHash(), b.GetHash()))
}
