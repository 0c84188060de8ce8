package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var (
	findUsersStep  = newStep("import-find-users", reads, forEachUser((*Importer).findImportedUser))
	addUsersStep   = newStep("import-users", writes, forEachUser((*Importer).addImportedUser))
	claimLinksStep = newStep("import-claim-links", writes, forEachUser((*Importer).claimLink))
	mailLinksStep  = newStep("import-mail-links", writes, forEachUser((*Importer).mailLink))
)

// usersPerStep is how many users a step has. A node works on all of them at once.
const usersPerStep = 16

// forEachUser returns a step that takes a list, and has a response for each of its users.
func forEachUser[Request, Response any](
	serve func(*Importer, context.Context, Request) (Response, error),
) func(*Importer, context.Context, []Request) ([]Response, error) {
	return func(im *Importer, ctx context.Context, users []Request) ([]Response, error) {
		if len(users) > usersPerStep {
			return nil, fmt.Errorf("users: want at most %d in a step", usersPerStep)
		}

		var group errgroup.Group
		responses := make([]Response, len(users))
		for i, user := range users {
			group.Go(func() (err error) {
				responses[i], err = serve(im, ctx, user)
				return err
			})
		}
		return responses, group.Wait()
	}
}

// takeForAll takes a step of forEachUser for any number of users. After an error, it returns the earlier responses.
func takeForAll[Request, Response any](
	ctx context.Context, s *Session, step *regioncall.Call[*Importer, []Request, []Response],
	region string, users []Request,
) (all []Response, _ error) {
	for some := range slices.Chunk(users, usersPerStep) {
		responses, err := take(ctx, s, step, region, some)
		if err != nil {
			return all, err
		}
		all = append(all, responses...)
	}
	return all, nil
}

// User is a person or a bot from another service.
type User struct {
	Source      string `json:"source"` // as in accounts.ImportedUser
	Name        string `json:"name"`
	DisplayName string `json:"display_name,omitempty"`
	Email       string `json:"email,omitempty"`

	Exists        bool `json:"exists,omitempty"`      // Name belongs to the same person here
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
func (s *Session) FindUsers(ctx context.Context, users []User) ([]FoundUser, error) {
	return takeForAll(ctx, s, findUsersStep, "", users)
}

func (im *Importer) findImportedUser(ctx context.Context, u User) (found FoundUser, err error) {
	logins := im.Region.Logins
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

	if creator, err := im.Region.UserShard(u.Name).CreatorOf(ctx, u.Name); err != nil {
		return found, err
	} else if creator != "" {
		return found, coded.Errorf(coded.BadRequest,
			"user: %s is a bot, or has never signed in: want a person, or a new name without a colon", u.Name)
	}

	err = logins.CheckName(ctx, u.Name)
	if errors.Is(err, accounts.ErrNameTaken) || errors.Is(err, accounts.ErrBadName) {
		found.ByName.Name, err = im.Region.Bindings.ResolveUser(ctx, u.Name)
	}

	for _, known := range []*KnownUser{&found.Imported, &found.ByEmail, &found.ByName} {
		if known.Name != "" && err == nil {
			known.Home, err = im.Region.Homes.Home(ctx, known.Name)
		}
	}
	return found, err
}

// AddUsers creates the users who don't exist yet in a region, and returns the home of each. A bot's home is "".
func (s *Session) AddUsers(ctx context.Context, region string, users []User) (homes []string, _ error) {
	return takeForAll(ctx, s, addUsersStep, region, users)
}

func (im *Importer) addImportedUser(ctx context.Context, u User) (home string, _ error) {
	if state.MayBeBot(u.Name) && !u.Exists {
		return "", im.nameImportedBot(ctx, u)
	}

	logins := im.Region.Logins
	found, err := logins.FindImported(ctx, u.Source)
	switch earlier := found.User; {
	case err != nil:
	case earlier != "" && earlier != u.Name:
		err = coded.Errorf(coded.Conflict, "%s was imported as %s", u.Source, earlier)
	case earlier == "" && u.Exists:
		if err = logins.MarkImported(ctx, u.Name, u.Source); errors.Is(err, accounts.ErrDeactivated) {
			err = nil
		}
	case earlier == "":
		imported := accounts.ImportedUser{Source: u.Source, Name: u.Name, HasAccount: u.HasAccount, Email: u.Email}
		if err = logins.BeginImport(ctx, imported); err == nil {
			err = im.completeImportedUser(ctx, u)
		}
	case !found.IsComplete:
		err = im.completeImportedUser(ctx, u)
	}

	if err == nil {
		home, err = im.Region.Homes.Home(ctx, u.Name)
	}
	if err == nil && home == "" { // an operator has named them, but they have never signed in
		home, err = im.Region.Homes.RegisterNew(ctx, u.Name)
	}
	if err != nil {
		return "", fmt.Errorf("user %s: %w", u.Name, shard.RetryIfReserved(err))
	}

	return home, nil
}

// completeImportedUser gives a new user a home and a profile. One who is deactivated joins no default rooms.
func (im *Importer) completeImportedUser(ctx context.Context, u User) (err error) {
	if u.IsDeactivated {
		err = im.Region.Homes.RegisterLocally(ctx, u.Name)
	} else {
		_, err = im.Region.Homes.RegisterNew(ctx, u.Name)
	}
	if err != nil {
		return err
	}

	profile := &logpb.Profile{User: u.Name, Name: u.DisplayName, Words: accounts.ProfileWords(u.DisplayName, u.Name)}
	if err = im.Region.Directory.SetProfile(ctx, profile); err == nil && u.IsDeactivated {
		err = im.Deactivate(ctx, u.Name)
	}
	if err != nil {
		return err
	}

	return im.Region.Logins.EndImport(ctx, u.Name)
}

// nameImportedBot gives the author of some messages a profile. It has no account, so no search finds it.
func (im *Importer) nameImportedBot(ctx context.Context, u User) error {
	if old, err := im.Region.Directory.Profile(ctx, u.Name); old != nil || err != nil {
		return err
	}
	profile := &logpb.Profile{User: u.Name, Name: cmp.Or(u.DisplayName, u.Name), Words: []string{"-"}}
	return im.Region.Directory.SetProfile(ctx, profile)
}

// Link is a one-time link with which a person claims their account.
type Link struct {
	URL     string    `json:"url"`
	Expires time.Time `json:"expires,omitzero"`
}

// ClaimLinks returns a link for each of some users, which replaces their last one. It is the zero value if they have no
// unclaimed account. After an error, it returns the links of the first users.
func (s *Session) ClaimLinks(ctx context.Context, users []string) ([]Link, error) {
	return takeForAll(ctx, s, claimLinksStep, "", users)
}

func (im *Importer) claimLink(ctx context.Context, user string) (link Link, err error) {
	l, err := im.Region.Logins.Latest(ctx, user)
	if errors.Is(err, accounts.ErrNoAccount) || (err == nil && !l.IsUnclaimed()) {
		return link, nil
	}
	if err == nil {
		link.URL, link.Expires, err = im.SignIn.ClaimLink(ctx, user)
	}
	return link, err
}

// MailedLink is the outcome of e-mailing a claim link. It is the zero value if the user has no unclaimed account with
// an address.
type MailedLink struct {
	IsSent  bool   `json:"sent,omitempty"`
	Failure string `json:"failure,omitempty"`
}

// MailLinks is ClaimLinks, except that the node sends each link to the address of its account.
func (s *Session) MailLinks(ctx context.Context, users []string) ([]MailedLink, error) {
	return takeForAll(ctx, s, mailLinksStep, "", users)
}

// mailLink returns a failure as an outcome, because repeating the step would send the others' e-mails twice.
func (im *Importer) mailLink(ctx context.Context, user string) (MailedLink, error) {
	l, err := im.Region.Logins.Latest(ctx, user)
	switch {
	case errors.Is(err, accounts.ErrNoAccount), err == nil && (!l.IsUnclaimed() || l.Email == ""):
		return MailedLink{}, nil
	case !im.SignIn.SendsMail():
		err = errors.New("this node has no mail server")
	case err == nil:
		err = im.SignIn.MailClaimLink(ctx, l)
	}
	if err != nil {
		return MailedLink{Failure: err.Error()}, nil
	}
	return MailedLink{IsSent: true}, nil
}
