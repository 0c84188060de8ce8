package state

import (
	"bytes"
	"cmp"
	"errors"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A bot's name is its creator's name, a colon and a name of its own. But an app may sign tokens for people with such
// names too, like customer:17. The account of such a name therefore records that it belongs to a person, before that
// person can do anything, and for good. Every shard has the account, so Reader.CreatorOf works in any of them.
//
// A person always wins a name. If a bot has it too, the bot ends as if it had never existed: it has no valid token, and
// the name no longer follows the bot's creator. Only the creator's shard has the bot, so that shard notices the
// collision, and accounts.People tells the others.
//
// Regions learn of a person at different times, but must agree on the verdict on each decision. So a decision's basis
// lists the people whom it names, and verdicts use only that list: see creatorIn.

// IsPerson reports whether an account says that its name belongs to a person. Only names with a colon need to say so.
func IsPerson(a *logpb.Account) bool { return a.GetPersonhood() != logpb.Personhood_NOT_A_PERSON }

// CreatorOf returns the creator of a bot, or "" for a person. It reads nothing for a name without a colon.
func (r Reader) CreatorOf(user string) (string, error) {
	if !MayBeBot(user) {
		return "", nil
	}

	a, err := r.Account(user)
	if err != nil || IsPerson(a) {
		return "", err
	}
	return BotCreator(user), nil
}

// PersonBehind returns the person who answers for a user: the creator of a bot, or else the user.
func (r Reader) PersonBehind(user string) (string, error) {
	creator, err := r.CreatorOf(user)
	return cmp.Or(creator, user), err
}

// isBot reports whether a user is a bot.
func (r Reader) isBot(user string) (bool, error) {
	creator, err := r.CreatorOf(user)
	return creator != "", err
}

// MayCreateBots reports whether no person's name starts like the names of a user's bots. If one does, the user could
// otherwise create a bot under the name of the next such person, and wait for someone to add it to a room.
func (r Reader) MayCreateBots(user string) (bool, error) {
	hasPeople := false
	prefix := accountKey(BotUser(user, ""))
	err := r.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		a := &logpb.Account{}
		err := a.UnmarshalVT(value)
		hasPeople = IsPerson(a)
		return !hasPeople, err
	})
	return !hasPeople, err
}

// RefuseBotsOf returns the refusal for a user for whom MayCreateBots is false.
func RefuseBotsOf(user string) *coded.Error {
	return refuseWith(coded.Forbidden, sentence.BotPrefixTaken(BotUser(user, ""))).Refusal
}

// mergePersonhood merges what the received account says about a person into a, and notices if a bot has the name too.
func (t *txn) mergePersonhood(a, received *logpb.Account) error {
	if t.version < versionPeople || !MayBeBot(a.GetUser()) {
		return nil
	}

	a.Personhood = max(a.GetPersonhood(), received.GetPersonhood())
	a.Copied = max(a.GetCopied(), received.GetCopied())
	if a.GetPersonhood() != logpb.Personhood_PERSON {
		return nil
	}

	hasBot, err := t.has(botKey(a.GetUser()))
	if hasBot {
		a.Personhood = logpb.Personhood_PERSON_AFTER_BOT
	}
	return err
}

// noticeCollision records that a bot, which has just arrived from another region, has a person's name.
func (t *txn) noticeCollision(bot string) error {
	a, err := t.Account(bot)
	if err != nil || a.GetPersonhood() != logpb.Personhood_PERSON {
		return err
	}
	return t.mergeAccount(&logpb.Account{User: bot}, true)
}

// ReplacedBotRevocation returns a revocation of all tokens of a bot whose name a person has taken. It spares the
// person's tokens.
func ReplacedBotRevocation(user string) *logpb.Revocation {
	return &logpb.Revocation{User: user, OnlyBot: true}
}

// endReplacedBot ends the sessions of a bot whose name a person has taken, and the pushes, digests and invitations that
// were set up under that name. Nothing tells the bot's from the person's, so the person sets theirs up again.
func (t *txn) endReplacedBot(user string) error {
	if err := t.endDeliveries(&logpb.Revocation{User: user, Upto: everyToken}); err != nil {
		return err
	}

	err := t.eachRoomOf(user, func(c *conversation, m *logpb.Membership) error {
		if m.GetMember().GetUser() != user {
			return nil
		}
		return t.endInvitations(c, user)
	})
	return errors.Join(err, t.addRow(&RecordChanged{ReplacedBotRevocation(user)}, t.s.region))
}

// UnrecordedNames reads up to limit users after afterUser. It returns the homes of those whose names have a colon, and
// whom not all shards are known to have as people. last is the afterUser of the next page, or "" at the end.
func (r Reader) UnrecordedNames(afterUser string, limit int) (found []*logpb.UserHome, last string, err error) {
	read := 0
	err = r.scanAfter(tableUserHome, afterUser, func(key, value []byte) (bool, error) {
		read++
		if read == limit {
			last = string(key[1:])
		}
		if !bytes.ContainsRune(key[1:], ':') {
			return read < limit, nil
		}

		u := &logpb.UserHome{}
		if err := u.UnmarshalVT(value); err != nil {
			return false, err
		}
		a, err := r.Account(u.GetUser())
		if MayBeBot(u.GetUser()) && a.GetCopied() == logpb.Personhood_NOT_A_PERSON {
			found = append(found, u)
		}
		return read < limit, err
	})
	return found, last, err
}
