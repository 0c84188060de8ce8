package state

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The lists for administrators follow the order of their tables, so a page costs the same wherever it begins. A search
// keeps reading until its page is full. If there are many users, it switches to the profile index.

const (
	// listChunk is how many users are read together while a page is filled.
	listChunk = 256
	// scannedChunks is how many chunks a search reads before it turns to the index, which lacks erased users.
	scannedChunks = 8
)

// List returns a page of users, bots, audit entries, reports or bans, by ascending key.
func (r Reader) List(q *logpb.ListQuery) ([]*logpb.Listed, error) {
	switch q.GetKind() {
	case logpb.ListQuery_USERS:
		return r.listUsers(q)
	case logpb.ListQuery_BOTS:
		return r.listBots(q, r.hasValidToken)
	case logpb.ListQuery_REPLACED_BOTS:
		return r.listBots(q, r.isReplaced)
	case logpb.ListQuery_AUDIT:
		return r.listAudit(q)
	case logpb.ListQuery_OPEN_REPORTS:
		return r.listReports(openReports, q)
	case logpb.ListQuery_CLOSED_REPORTS:
		return r.listReports(closedReports, q)
	case logpb.ListQuery_REPORT:
		return r.listReport(q)
	case logpb.ListQuery_BANS:
		return r.listBans(q)
	}
	return nil, unsupportedCommand()
}

// containsAll reports whether each word occurs in one of the texts, ignoring case.
func containsAll(words []string, texts ...string) bool {
	for _, word := range words {
		hasWord := func(text string) bool { return strings.Contains(strings.ToLower(text), word) }
		if !slices.ContainsFunc(texts, hasWord) {
			return false
		}
	}
	return true
}

// scanAfter scans the keys of a table that sort after the given key. after omits the table's prefix byte.
func (r Reader) scanAfter(table byte, after string, f func(key, value []byte) (more bool, err error)) error {
	return r.scan(append(append([]byte{table}, after...), 0), []byte{table + 1}, f)
}

// listUsers lists the users of this shard that the region knows, regardless of their home region. It omits bots.
func (r Reader) listUsers(q *logpb.ListQuery) (page []*logpb.Listed, err error) {
	meta, err := r.Meta()
	if err != nil {
		return nil, err
	}

	shard := int(meta.GetBootstrap().GetShard())
	shards := max(1, int(meta.GetBootstrap().GetShards()))
	isListed := func(user string) bool {
		isLeftOut := q.GetExcept() != "" && strings.HasPrefix(user, q.GetExcept())
		return !isLeftOut && event.UserShard(user, shards) == shard // every shard has the users who have moved
	}

	after := q.GetAfter()
	more := true
	for chunks := 0; more && len(page) < int(q.GetLimit()); chunks++ {
		if chunks == scannedChunks {
			if users, ok, err := r.usersContaining(q.GetWords()); err != nil {
				return nil, err
			} else if ok {
				users = append(users, q.GetWords()[0]) // may be the name of an erased user, who isn't indexed
				isPassed := func(user string) bool { return user <= after || !isListed(user) }
				return r.appendKnownUsers(page, slices.DeleteFunc(users, isPassed), q)
			}
		}

		var names []string
		err := r.scanAfter(tableUserHome, after, func(key, _ []byte) (bool, error) {
			after = string(key[1:])
			if isListed(after) {
				names = append(names, after)
			}
			return len(names) < listChunk, nil
		})
		if err != nil {
			return nil, err
		}

		more = len(names) == listChunk
		if page, err = r.appendUsers(page, names, q); err != nil {
			return nil, err
		}
	}
	return page, nil
}

// appendKnownUsers is appendUsers for any number of names in any order. It skips users without a home in this log.
func (r Reader) appendKnownUsers(page []*logpb.Listed, names []string, q *logpb.ListQuery) ([]*logpb.Listed, error) {
	slices.Sort(names)
	for chunk := range slices.Chunk(slices.Compact(names), listChunk) {
		var known []string
		err := r.getForUsers([]byte{tableUserHome}, chunk, func(user string, _ []byte) error {
			known = append(known, user)
			return nil
		})

		slices.Sort(known)
		if err == nil {
			page, err = r.appendUsers(page, known, q)
		}
		if err != nil || len(page) == int(q.GetLimit()) {
			return page, err
		}
	}
	return page, nil
}

// appendUsers appends the named users who match a query to page, until the page is full. It skips bots.
func (r Reader) appendUsers(page []*logpb.Listed, names []string, q *logpb.ListQuery) ([]*logpb.Listed, error) {
	found, err := r.Profiles(names)
	if err != nil {
		return nil, err
	}
	profiles := make(map[string]*logpb.Profile, len(found))
	for _, x := range found {
		profiles[x.GetUser()] = x
	}

	names = slices.DeleteFunc(names, func(user string) bool {
		x := profiles[user]
		return !containsAll(q.GetWords(), append(x.GetWords(), user, x.GetName())...) // the words have no accents
	})

	seen, err := r.lastSeen(names)
	if err != nil {
		return nil, err
	}
	for _, user := range names {
		isBot, err := r.isBot(user)
		if err != nil {
			return nil, err
		}
		isPerson := !isBot || seen[user] > 0 // before versionPeople, only the last-seen time shows that
		if !isPerson || len(page) == int(q.GetLimit()) {
			continue
		}

		u := &logpb.ListedUser{User: user, Name: profiles[user].GetName(), LastSeen: seen[user]}
		if err := r.describeUser(u); err != nil {
			return nil, err
		}
		if u.GetHome() != "none" { // see carriedIn
			page = append(page, &logpb.Listed{Key: user, User: u})
		}
	}
	return page, nil
}

// describeUser adds a user's home, account and number of bots.
func (r Reader) describeUser(u *logpb.ListedUser) error {
	home, err := r.UserHome(u.GetUser())
	if err != nil {
		return err
	}
	u.Home = home.GetHome()
	u.Moves = home.GetMoves()

	if u.IsDeactivated, err = r.isDeactivated(u.GetUser()); err != nil {
		return err
	}

	bots, err := r.Bots(u.GetUser())
	for _, b := range bots {
		isValid, err := r.hasValidToken(b)
		if err != nil {
			return err
		}
		if isValid {
			u.Bots++
		}
	}
	return err
}

// hasValidToken reports whether a bot is active, and has not lost its token to a revocation that this shard has.
func (r Reader) hasValidToken(b *logpb.Bot) (bool, error) {
	if isReplaced, err := r.isReplaced(b); err != nil || isReplaced {
		return false, err
	}
	creator, err := r.Account(BotCreator(b.GetUser()))
	if err != nil || hasEnded(b, creator) || b.GetSuspended() {
		return false, err
	}
	x, err := r.RevocationInForce(&logpb.Revocation{User: b.GetUser()})
	return x == nil || b.GetCreated()/1000 > x.GetUpto(), err
}

// isReplaced reports whether a person has taken the name of a bot.
func (r Reader) isReplaced(b *logpb.Bot) (bool, error) {
	a, err := r.Account(b.GetUser())
	return IsPerson(a), err
}

// listBots lists the bots of this shard's users that match a query and a filter.
func (r Reader) listBots(
	q *logpb.ListQuery, filter func(*logpb.Bot) (bool, error),
) (page []*logpb.Listed, err error) {
	err = r.scanAfter(tableBot, q.GetAfter(), func(key, value []byte) (bool, error) {
		if !containsAll(q.GetWords(), string(key[1:])) {
			return true, nil
		}

		b := &logpb.Bot{}
		if err := b.UnmarshalVT(value); err != nil {
			return false, err
		}

		isListed, err := filter(b)
		if isListed {
			page = append(page, &logpb.Listed{Key: b.GetUser(), Bot: &logpb.ListedBot{
				User: b.GetUser(), Convs: b.GetConvs(), Access: b.GetAccess(), Created: b.GetCreated(),
			}})
		}
		return len(page) < int(q.GetLimit()), err
	})
	return page, err
}

// listAudit lists the audit log, the latest entry first.
func (r Reader) listAudit(q *logpb.ListQuery) (page []*logpb.Listed, err error) {
	after, err := hex.DecodeString(q.GetAfter())
	if err != nil {
		return nil, refuse(coded.BadRequest, "after: want the value of next from the previous page").Refusal
	}

	err = r.scanAfter(tableAudit, string(after), func(key, value []byte) (bool, error) {
		x := &logpb.AuditEntry{}
		err := x.UnmarshalVT(value)
		if containsAll(q.GetWords(), x.GetWho(), x.GetAction(), x.GetRequest()) {
			page = append(page, &logpb.Listed{Key: hex.EncodeToString(key[1:]), Audit: x})
		}
		return len(page) < int(q.GetLimit()), err
	})
	return page, err
}
