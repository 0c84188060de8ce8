package request

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// maxDirectoryLookups is how many names of one request are looked up in the directory, which asks every shard.
const maxDirectoryLookups = 20

// nameResolver resolves the names in one request to users. The first of these groups that isn't empty wins:
//
//  1. the users whose usernames match, by the rule of accounts.MatchUsers;
//  2. the users with exactly that display name;
//  3. the users with that display name in another case.
//
// Unlike Bindings.ResolveUser, it lists nobody whom the directory hides. It finds a hidden user only by their whole
// username: as typed, in lowercase, or in the only spelling that exists.
//
// With isRegistered as exists, it never guesses: a name that may be a username in an unreachable region is a
// homes.UnconfirmedError, even if it matches somebody here.
//
// For a service, all matching is case-sensitive.
type nameResolver struct {
	*Session

	directory string // whom the user may find
	// hasDisplayNames is opt-in. Anybody can choose any display name, so a program that passes the username of someone
	// who is not registered yet must not reach an impostor.
	hasDisplayNames bool
	// exists reports whether there is a user with a valid username.
	exists func(ctx context.Context, user string) (bool, error)
	// lookups and spellingLookups count the calls of lookUp and onlySpelling that have asked every shard.
	lookups, spellingLookups int
}

// resolve returns the user that a name refers to, or "". If the name is ambiguous, the error is a refusal.
func (r *nameResolver) resolve(ctx context.Context, name string) (string, error) {
	users, err := r.matches(ctx, name)
	switch {
	case err != nil || len(users) == 0:
		return "", err
	case len(users) > 1:
		slices.Sort(users)
		return "", coded.New(coded.BadRequest, sentence.NameAmbiguous(escaped(name), users[0], users[1]))
	}
	return users[0], nil
}

// matches returns the users who match a name best.
func (r *nameResolver) matches(ctx context.Context, name string) (users []string, err error) {
	isUsername := event.CheckUser(name) == nil
	if isUsername {
		if isExact, err := r.exists(ctx, name); err != nil || isExact {
			return []string{name}, err
		}
	}
	if r.isService() {
		return r.withDisplayName(ctx, name)
	}

	if lower := strings.ToLower(name); isUsername && lower != name {
		if isUser, err := r.exists(ctx, lower); err != nil {
			return nil, err
		} else if isUser {
			users = []string{lower}
		}
	}

	profiles, err := r.lookUp(ctx, name)
	var exact, folded []string // by display name
	for _, x := range profiles {
		users = append(users, x.GetUser())
		if x.GetName() == name {
			exact = append(exact, x.GetUser())
		} else {
			folded = append(folded, x.GetUser())
		}
	}

	users = accounts.MatchUsers(name, users)
	if len(users) == 0 && err == nil {
		users, err = r.onlySpelling(ctx, name)
	}

	switch {
	case len(users) > 0:
		return users, err
	case len(exact) > 0:
		return exact, err
	}
	return folded, err
}

// withDisplayName returns the users with exactly that display name.
func (r *nameResolver) withDisplayName(ctx context.Context, name string) (users []string, err error) {
	if !r.hasDisplayNames {
		return nil, nil
	}

	profiles, err := r.lookUp(ctx, name)
	for _, x := range profiles {
		if x.GetName() == name {
			users = append(users, x.GetUser())
		}
	}
	return users, err
}

// onlySpelling returns the user whose username matches name when case is ignored, unless several users match. Single
// sign-on keeps the capitals of a name such as Dana.Fox@Example.net, which nobody would guess.
func (r *nameResolver) onlySpelling(ctx context.Context, name string) ([]string, error) {
	if event.CheckUser(name) != nil || r.spellingLookups == maxDirectoryLookups {
		return nil, nil
	}

	r.spellingLookups++
	known, err := r.Region.Bindings.Select(ctx, &logpb.BindingsQuery{Name: name})
	var users []string
	for _, b := range known {
		users = append(users, b.GetUser())
	}

	users = accounts.MatchUsers(name, users)
	if err != nil || len(users) != 1 {
		return nil, err
	}
	if isUser, err := r.exists(ctx, users[0]); err != nil || !isUser { // a name can be bound before its first sign-in
		return nil, err
	}
	return users, nil
}

// hasDirectory reports whether the user may find anybody in the directory.
func (r *nameResolver) hasDirectory() bool {
	return r.directory != DirectoryNone && r.Scope.Permits(policy.UnlimitedBots)
}

// lookUp returns the profiles in the directory that match a name, ignoring case.
func (r *nameResolver) lookUp(ctx context.Context, name string) ([]*logpb.Profile, error) {
	if !r.hasDirectory() {
		return nil, nil
	}

	r.lookups++
	if r.lookups > maxDirectoryLookups {
		return nil, coded.New(coded.BadRequest, sentence.NameLookupLimit(maxDirectoryLookups))
	}

	found, _, err := r.Region.Directory.FindProfiles(ctx, name, maxCandidates)
	folded := fold.Name(name)
	found = slices.DeleteFunc(found, func(x *logpb.Profile) bool {
		return !strings.EqualFold(x.GetUser(), name) && (!r.hasDisplayNames || fold.Name(x.GetName()) != folded)
	})

	if err != nil || r.directory == DirectoryAll {
		return found, err
	}
	return r.onlyContacts(ctx, found)
}

// membersNamed resolves names to members, in the same order and without duplicates. While a region is silent, it
// accepts only exact usernames: somebody there may have taken any other name.
func (s *Session) membersNamed(ctx context.Context, names []string, hasDisplayNames bool) ([]event.Member, error) {
	if !slices.ContainsFunc(names, func(name string) bool { return event.CheckUser(name) != nil }) {
		members, err := s.Region.Homes.ResolveMembers(ctx, names, event.RoleMember)
		if unknown := (*coded.Error)(nil); !errors.As(err, &unknown) {
			return members, err
		}
	}

	r := &nameResolver{Session: s, directory: s.Directory(), hasDisplayNames: hasDisplayNames, exists: s.isRegistered}
	var users []string
	needsCheck := hasDisplayNames && r.hasDirectory()
	for _, name := range names {
		if needsCheck && event.CheckUser(name) != nil { // for any other name, isRegistered asks the regions
			if err := s.Region.Homes.CheckReachable(ctx, name); err != nil {
				return nil, err
			}
			needsCheck = false
		}

		switch user, err := r.resolve(ctx, name); {
		case err != nil:
			return nil, err
		case user == "" && event.CheckUser(name) == nil:
			return nil, coded.Errorf(coded.NotFound, "user %s is not registered", name)
		case user == "":
			return nil, coded.New(coded.NotFound, sentence.NameNotFound(escaped(name)))
		case !slices.Contains(users, user):
			users = append(users, user)
		}
	}

	return s.Region.Homes.ResolveMembers(ctx, users, event.RoleMember)
}

// usernames resolves typed usernames to users, for a change to a room's members or bans. A name that matches nobody or
// can't be looked up stays as it is, so that a change with exact names depends only on the room's shard.
func (s *Session) usernames(ctx context.Context, names ...string) ([]string, error) {
	r := &nameResolver{Session: s, directory: s.Directory(), exists: s.isKnownHere}
	users := slices.Clone(names)
	for i, name := range names {
		if name == s.User || r.lookups == maxDirectoryLookups {
			continue
		}

		user, err := r.resolve(ctx, name)
		if ambiguous := (*coded.Error)(nil); !errors.As(err, &ambiguous) && (user == "" || user == name) {
			continue
		}

		switch isExact, homeErr := s.isRegistered(ctx, name); { // the user may exist only in another region
		case isExact:
		case homeErr != nil || err != nil:
			return nil, cmp.Or(homeErr, err)
		default:
			users[i] = user
		}
	}
	return users, nil
}

// isRegistered reports whether any region knows a user.
func (s *Session) isRegistered(ctx context.Context, user string) (bool, error) {
	home, err := s.Region.Homes.Find(ctx, user)
	return home != "", err
}

// isKnownHere is isRegistered without asking other regions. Every region has the profiles of all users.
func (s *Session) isKnownHere(ctx context.Context, user string) (bool, error) {
	profiles, err := s.Region.Directory.Profiles(ctx, []string{user})
	if err != nil || len(profiles) > 0 {
		return err == nil, err
	}
	home, err := s.Region.Shards()[event.UserShard(user, len(s.Region.Shards()))].Home(ctx, user)
	return home != "", err
}

// isContact reports whether a user shares a conversation with the session's user.
func (s *Session) isContact(ctx context.Context, user string) (bool, error) {
	contacts, err := s.contacts(ctx, []string{user})
	_, isContact := contacts[user]
	return isContact, err
}

// checkActive refuses to add a deactivated user to a room. A user whose profile cannot be read passes: adding them
// grants nothing.
func (s *Session) checkActive(ctx context.Context, members []event.Member) error {
	users := make([]string, len(members))
	for i, m := range members {
		users[i] = m.User
	}

	profiles, _ := s.Region.Directory.Profiles(ctx, users)
	if i := slices.IndexFunc(profiles, (*logpb.Profile).GetIsDeactivated); i >= 0 {
		return coded.New(coded.Forbidden, sentence.UserDeactivated(profiles[i].GetUser()))
	}
	return nil
}

// escaped returns a name for a sentence that has it in quotes, with escapes for quotes and invisible characters.
// It keeps the full-width space of Japanese names, and the joiners with which Persian and other scripts are spelled.
func escaped(name string) string {
	var out strings.Builder
	for _, r := range name {
		if r == '\u200c' || r == '\u200d' {
			out.WriteRune(r)
			continue
		}

		quoted := strconv.QuoteToGraphic(string(r))
		out.WriteString(quoted[1 : len(quoted)-1])
	}
	return out.String()
}
