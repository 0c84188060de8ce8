package adminserver

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var (
	usersRoute = route{admin.UsersPath, readAccess, noTarget, jsonHandler((*Backend).users)}
	usersCall  = regioncall.DeclareJSON("users", (*Backend).usersHere, listTimeout+activityTimeout)
)

const (
	// activityTimeout is how long a region waits for the presence and the storage of a page of users.
	activityTimeout = 3 * time.Second
	// parallelUsages is for how many users of a page the file storage is listed at a time.
	parallelUsages = 16
)

// knownUser is a user as one region knows them.
type knownUser struct {
	admin.User
	Moves uint32 `json:"moves,omitempty"`
}

// users merges the pages of all regions, because none of them knows every user's home.
func (b *Backend) users(ctx context.Context, req admin.PageRequest) (admin.UserPage, error) {
	page := admin.UserPage{Users: []admin.User{}}
	if err := req.Check(); err != nil {
		return page, err
	}

	answers, byName := usersCall.Everywhere(ctx, b, req), make(map[string]knownUser)
	for _, a := range answers {
		if a.Err != nil {
			page.Unreachable = append(page.Unreachable, a.From)
		}
		for _, u := range a.Value {
			byName[u.User.User] = mergeUser(byName[u.User.User], u, a.From)
		}
	}
	if len(page.Unreachable) == len(answers) {
		return page, answers[0].Err
	}

	var names []string
	names, page.Next = cutPage(slices.Sorted(maps.Keys(byName)), req, strings.Clone)
	for _, name := range names {
		page.Users = append(page.Users, byName[name].User)
	}
	return page, nil
}

// mergeUser combines what a region knows about a user with what others know. The latest move counts, and then the word
// of the home region.
func mergeUser(old, next knownUser, region string) knownUser {
	merged := old
	if old.Home == "" || next.Moves > old.Moves || (next.Moves == old.Moves && next.Home == region) {
		merged = next
	}
	merged.Online = old.Online || next.Online
	merged.LastSeen = slices.MaxFunc([]time.Time{old.LastSeen, next.LastSeen}, time.Time.Compare)
	return merged
}

// usersHere returns this region's part of a page.
func (b *Backend) usersHere(ctx context.Context, req admin.PageRequest) ([]knownUser, error) {
	found, err := listShards(ctx, b.Region.Shards(), logpb.ListQuery_USERS, req)
	if err != nil {
		return nil, err
	}

	owners, err := b.usersWithAddress(ctx, req)
	if err != nil {
		return nil, err
	}
	found = append(found, owners...) // users sorts them, and merges duplicates

	administrators, err := b.Region.Logins.Administrators(ctx)
	if err != nil {
		return nil, err
	}

	users := make([]knownUser, len(found))
	for i, item := range found {
		x := item.GetUser()
		users[i] = knownUser{Moves: x.GetMoves(), User: admin.User{
			User:          x.GetUser(),
			Name:          x.GetName(),
			Home:          x.GetHome(),
			Administrator: slices.Contains(administrators, x.GetUser()),
			Deactivated:   x.GetIsDeactivated(),
			Bots:          int(x.GetBots()),
		}}
		if x.GetLastSeen() > 0 {
			users[i].LastSeen = time.UnixMilli(x.GetLastSeen()).UTC()
		}
	}

	b.addActivity(ctx, users)
	return users, nil
}

// usersWithAddress returns the users whose account has the query as its e-mail address. It reads only indexes.
func (b *Backend) usersWithAddress(ctx context.Context, req admin.PageRequest) (found []*logpb.Listed, _ error) {
	if !strings.Contains(req.Query, "@") {
		return nil, nil
	}

	owners, err := b.Region.Logins.FindByEmail(ctx, strings.TrimSpace(req.Query))
	if err != nil {
		return nil, err
	}

	for _, l := range owners {
		last := len(l.User) - 1
		justBefore := l.User[:last] + string([]byte{l.User[last] - 1, unicode.MaxASCII}) // user names are ASCII
		q := &logpb.ListQuery{Kind: logpb.ListQuery_USERS, After: justBefore, Limit: 1}
		page, err := shard.Set(b.Region.Shards()).OfUser(l.User).List(ctx, q)
		if err != nil {
			return nil, err
		}
		if len(page) > 0 && page[0].GetKey() == l.User && l.User > req.After {
			found = append(found, page[0])
		}
	}

	return found, nil
}

// addActivity adds the presence and the storage of the users whom this region serves, as far as they arrive in time.
func (b *Backend) addActivity(ctx context.Context, users []knownUser) {
	ctx, cancel := context.WithTimeout(ctx, activityTimeout)
	defer cancel()

	var served []string
	lost := b.Region.Failovers.Lost()
	for _, u := range users {
		if cmp.Or(lost[u.Home], u.Home) == b.RegionName {
			served = append(served, u.User.User)
		}
	}
	online, _ := b.Presence.Online(ctx, served)

	var usages errgroup.Group
	usages.SetLimit(parallelUsages)
	for i := range users {
		u := &users[i].User
		u.Online = online[u.User]
		if b.Files == nil || u.Home != b.RegionName {
			continue
		}
		usages.Go(func() error {
			bytes, err := b.Files.Usage(ctx, u.User)
			if err == nil {
				u.StorageBytes = &bytes
			}
			return err
		})
	}

	_ = usages.Wait() // the storage of some users stays unknown
}
