package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/problem"
	"github.com/parley-chat/parley/internal/server/regioncall"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

var (
	findUsersStep  = newImportStep("import-find-users", reads, forEachUser((*Backend).findImportedUser))
	addUsersStep   = newImportStep("import-users", writes, forEachUser((*Backend).addImportedUser))
	claimLinksStep = newImportStep("import-claim-links", writes, forEachUser((*Backend).claimLink))
)

// usersPerStep is how many users a step has. A node works on all of them at once.
const usersPerStep = 16

// forEachUser returns a step that takes a list, and has a response for each of its users.
func forEachUser[Request, Response any](
	serve func(*Backend, context.Context, Request) (Response, error),
) func(*Backend, context.Context, []Request) ([]Response, error) {
	return func(b *Backend, ctx context.Context, users []Request) ([]Response, error) {
		if len(users) > usersPerStep {
			return nil, fmt.Errorf("users: want at most %d in a step", usersPerStep)
		}
		var group errgroup.Group
		responses := make([]Response, len(users))
		for i, user := range users {
			group.Go(func() (err error) {
				responses[i], err = serve(b, ctx, user)
				return err
			})
		}
		return responses, group.Wait()
	}
}

// takeForAll takes a step of forEachUser for any number of users. After an error, it returns the earlier responses.
func takeForAll[Request, Response any](
	ctx context.Context, im *Import, step regioncall.Call[*Backend, []Request, []Response], region string, users []Request,
) (all []Response, _ error) {
	for some := range slices.Chunk(users, usersPerStep) {
		responses, err := take(ctx, im, step, region, some)
		if err != nil {
			return all, err
		}
		all = append(all, responses...)
	}
	return all, nil
}

// ImportUser is a person or a bot from another service.
type ImportUser struct {
	Source      string `json:"source"` // as in accounts.ImportedUser
	Name        string `json:"name"`
	DisplayName string `json:"display_name,omitempty"`
	Email       string `json:"email,omitempty"`

	Exists        bool `json:"exists,omitempty"`      // Name is that of the same person here
	HasAccount    bool `json:"has_account,omitempty"` // they claim a built-in account with a link
	IsDeactivated bool `json:"deactivated,omitempty"`
}

// FoundUser has the users here who may be a person from another service. A name is "" if there is no such user.
type FoundUser struct {
	Imported KnownUser `json:"imported"` // whom an earlier import has taken for that person
	ByEmail  KnownUser `json:"by_email"` // the only one who has confirmed their address
	ByName   KnownUser `json:"by_name"`  // in any case
	// HasLink means that an earlier import has issued a claim link that is still valid.
	HasLink bool `json:"has_link,omitempty"`
	// IsErased means that Imported has since been erased.
	IsErased bool `json:"erased,omitempty"`
}

// KnownUser is a user with their home region, which is "" if they have never signed in.
type KnownUser struct {
	Name string `json:"name,omitempty"`
	Home string `json:"home,omitempty"`
}

// FindUsers looks for each of some people in all regions.
func (im *Import) FindUsers(ctx context.Context, users []ImportUser) ([]FoundUser, error) {
	return takeForAll(ctx, im, findUsersStep, "", users)
}

func (b *Backend) findImportedUser(ctx context.Context, u ImportUser) (found FoundUser, err error) {
	logins := b.Region.Logins
	earlier, err := logins.FindImported(ctx, u.Source)
	if err != nil {
		return found, err
	}
	found.Imported.Name, found.IsErased = earlier.User, earlier.IsErased
	if l, err := logins.Get(ctx, found.Imported.Name); err == nil {
		found.HasLink = l.HasClaimLink()
	}
	if u.Email != "" {
		owners, err := logins.FindByEmail(ctx, u.Email)
		if err != nil {
			return found, err
		}
		if len(owners) == 1 {
			found.ByEmail.Name = owners[0].User
		}
	}
	if err = logins.CheckName(ctx, u.Name); errors.Is(err, accounts.ErrNameTaken) || errors.Is(err, accounts.ErrBadName) {
		found.ByName.Name, err = b.Region.Bindings.ResolveUser(ctx, u.Name)
	}
	for _, known := range []*KnownUser{&found.Imported, &found.ByEmail, &found.ByName} {
		if known.Name != "" && err == nil {
			known.Home, err = b.Region.Homes.Home(ctx, known.Name)
		}
	}
	return found, err
}

// AddUsers creates the users who don't exist yet in a region, and returns the home of each. That of a bot is "".
func (im *Import) AddUsers(ctx context.Context, region string, users []ImportUser) (homes []string, _ error) {
	return takeForAll(ctx, im, addUsersStep, region, users)
}

func (b *Backend) addImportedUser(ctx context.Context, u ImportUser) (home string, _ error) {
	if state.IsBot(u.Name) && !u.Exists {
		return "", b.nameImportedBot(ctx, u)
	}
	logins := b.Region.Logins
	found, err := logins.FindImported(ctx, u.Source)
	switch earlier := found.User; {
	case err != nil:
	case earlier != "" && earlier != u.Name:
		err = problem.Errorf(wire.CodeConflict, "%s was imported as %s", u.Source, earlier)
	case earlier == "" && u.Exists:
		if err = logins.MarkImported(ctx, u.Name, u.Source); errors.Is(err, accounts.ErrDeactivated) {
			err = nil
		}
	case earlier == "":
		imported := accounts.ImportedUser{Source: u.Source, Name: u.Name, HasAccount: u.HasAccount, Email: u.Email}
		if err = logins.BeginImport(ctx, imported); err == nil {
			err = b.completeImportedUser(ctx, u)
		}
	case !found.IsComplete:
		err = b.completeImportedUser(ctx, u)
	}
	if err == nil {
		home, err = b.Region.Homes.Home(ctx, u.Name)
	}
	if err == nil && home == "" { // an operator has named them, but they have never signed in
		home, err = b.Region.Homes.RegisterNew(ctx, u.Name)
	}
	if err != nil {
		return "", fmt.Errorf("user %s: %w", u.Name, shard.RetryIfReserved(err))
	}
	return home, nil
}

// completeImportedUser gives a new user a home and a profile. One who is deactivated joins no default rooms.
func (b *Backend) completeImportedUser(ctx context.Context, u ImportUser) (err error) {
	if u.IsDeactivated {
		err = b.Region.Homes.RegisterLocally(ctx, u.Name)
	} else {
		_, err = b.Region.Homes.RegisterNew(ctx, u.Name)
	}
	if err != nil {
		return err
	}
	profile := &logpb.Profile{User: u.Name, Name: u.DisplayName, Words: accounts.ProfileWords(u.DisplayName, u.Name)}
	if err = b.Region.Directory.SetProfile(ctx, profile); err == nil && u.IsDeactivated {
		err = b.deactivateAccount(ctx, u.Name)
	}
	if err != nil {
		return err
	}
	return b.Region.Logins.EndImport(ctx, u.Name)
}

// nameImportedBot gives the author of some messages a profile. It has no account, so no search finds it.
func (b *Backend) nameImportedBot(ctx context.Context, u ImportUser) error {
	if old, err := b.Region.Directory.Profile(ctx, u.Name); old != nil || err != nil {
		return err
	}
	profile := &logpb.Profile{User: u.Name, Name: cmp.Or(u.DisplayName, u.Name), Words: []string{"-"}}
	return b.Region.Directory.SetProfile(ctx, profile)
}

// ClaimLinks returns a link for each of some users, which replaces their last one. It is the zero value if they have no
// unclaimed account. After an error, it returns the links of the first users.
func (im *Import) ClaimLinks(ctx context.Context, users []string) ([]Link, error) {
	return takeForAll(ctx, im, claimLinksStep, "", users)
}

func (b *Backend) claimLink(ctx context.Context, user string) (link Link, err error) {
	l, err := b.Region.Logins.Latest(ctx, user)
	if errors.Is(err, accounts.ErrNoAccount) || err == nil && !l.IsUnclaimed() {
		return link, nil
	}
	if err == nil {
		link.URL, link.Expires, err = b.SignIn.ClaimLink(ctx, user)
	}
	return link, err
}
