package exporter

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
)

var accountCall = regioncall.DeclareJSON("export/account", (*Exporter).accountHere, usersTimeout)

// accountRequest names the user of an account.
type accountRequest struct {
	User string `json:"user"`
}

// exportedAccount is what a region has about a user.
type exportedAccount struct {
	Account     archive.Account `json:"account"`
	Picture     []byte          `json:"picture,omitempty"`
	PictureType string          `json:"picture_type,omitempty"`
	Authors     []string        `json:"authors"` // the user, and then all bots that they have ever had
	// Levels, Favorites and Saved are as in logpb.NotificationSettings. They are exported only with their
	// conversation, because the ID of a direct conversation reveals who is in it.
	Levels    map[string][]byte `json:"levels,omitempty"`
	Favorites []byte            `json:"favorites,omitempty"`
	Saved     []*logpb.Bookmark `json:"saved,omitempty"`
}

// readAccount reads a user's account from their home, or else this region's copy.
func (x *export) readAccount(ctx context.Context, user string) error {
	home, err := x.HomeOf(ctx, user)
	if err != nil {
		return err
	}

	if x.account, err = accountCall.In(ctx, x.Exporter, home, accountRequest{user}); err != nil {
		x.manifest.Missf("%s didn't respond, so the account data may be incomplete or out of date.", home)
		if x.account, err = x.accountHere(ctx, accountRequest{user}); err != nil {
			return err
		}
	}

	x.account.Account.Home, x.authors = home, x.account.Authors
	records, err := x.Region.Directory.SignedRecords(ctx, user) // every region has them
	for _, record := range records {
		x.account.Account.SignedRecords = append(x.account.Account.SignedRecords, record.GetText())
	}
	return err
}

// addSettings adds the user's settings to one of their conversations.
func (a *exportedAccount) addSettings(c *archive.Conversation) {
	conv, _ := event.ParseConv(c.ID) // a region has printed it
	isIn := func(convs []byte) bool {
		return slices.ContainsFunc(slices.Collect(slices.Chunk(convs, len(conv))), func(id []byte) bool {
			return bytes.Equal(id, conv[:])
		})
	}

	for level, convs := range a.Levels {
		if isIn(convs) {
			c.Notifications = level
		}
	}

	c.Favorite = isIn(a.Favorites)
	for _, b := range a.Saved {
		if isIn(b.GetConv()) {
			c.Saved = append(c.Saved,
				event.ID{Origin: b.GetMessage().GetOrigin(), Seq: b.GetMessage().GetSeq()}.String())
		}
	}
}

func (ex *Exporter) accountHere(ctx context.Context, req accountRequest) (*exportedAccount, error) {
	user := req.User
	profile, profileErr := ex.Region.Directory.Profile(ctx, user)
	status, statusErr := ex.Region.UserShard(user).Account(ctx, user)
	binding, bindingErr := ex.Region.Bindings.Binding(ctx, user)
	isAdministrator, roleErr := ex.Region.Logins.IsAdministrator(ctx, user)
	bots, botsErr := ex.Region.Accounts.Bots(ctx, user)
	settings, settingsErr := ex.Region.Accounts.Notifications(ctx, []string{user})
	login, loginErr := ex.Region.Logins.Get(ctx, user)
	if errors.Is(loginErr, accounts.ErrNoAccount) {
		loginErr = nil
	}
	address, addressErr := ex.Region.Logins.Address(ctx, user)
	roamer, roamerErr := ex.Region.Moves.Roamer(ctx, user)
	err := cmp.Or(profileErr, statusErr, bindingErr, roleErr, botsErr, settingsErr, loginErr, addressErr, roamerErr)
	if err != nil {
		return nil, fmt.Errorf("read the account of %s: %w", user, err)
	}

	s := settings[user]
	a := &exportedAccount{
		Account: archive.Account{
			User:          user,
			Name:          profile.GetName(),
			Status:        profile.GetStatus().GetText(),
			TimeZone:      profile.GetTimeZone(),
			HidesTime:     profile.GetHidesTime(),
			Administrator: isAdministrator,
			Deactivated:   state.IsDeactivated(status),
			Email:         address,
			Issuer:        binding.GetIssuer(),
			Notifications: exportNotifications(s),
		},
		Picture:     profile.GetPicture(),
		PictureType: profile.GetPictureType(),
		Authors:     []string{user},
		Levels:      map[string][]byte{"all": s.GetAll(), "mentions": s.GetMentions(), "none": s.GetNone()},
		Favorites:   s.GetFavourites(),
		Saved:       s.GetBookmarks().GetSaved(),
	}

	if until := profile.GetStatus().GetUntil(); until != 0 {
		a.Account.StatusUntil = time.UnixMilli(until).UTC()
	}
	addRoaming(&a.Account, roamer)
	if login != nil && login.User == user { // Get ignores case, which users of tokens may differ in
		addLogin(&a.Account, login)
	}

	for _, bot := range bots {
		a.Authors = append(a.Authors, bot.GetUser())
		if !bot.GetRemoved() {
			created := time.UnixMilli(bot.GetCreated()).UTC()
			a.Account.Bots = append(a.Account.Bots, archive.Item{Name: bot.GetUser(), Created: created})
		}
	}
	return a, nil
}

func addLogin(a *archive.Account, l *accounts.Login) {
	a.Created, a.PendingEmail, a.HasPassword = l.Created.UTC(), l.PendingEmail, l.PasswordHash != ""
	for _, p := range l.Passkeys {
		passkey := archive.Item{Name: p.Name, Created: p.Created.UTC(), LastUsed: p.LastUsed.UTC()}
		a.Passkeys = append(a.Passkeys, passkey)
	}
	for _, d := range l.Devices {
		a.Devices = append(a.Devices, archive.Item{Name: d.Name, Created: d.Created.UTC(), Address: d.Address})
	}
}

func addRoaming(a *archive.Account, x *logpb.Roamer) {
	a.HomeExempt, a.FormerHomes = x.GetIsExempt(), x.GetRoaming().GetTrail().GetFormerHomes()
	if arrived := x.GetRoaming().GetArrived(); arrived != 0 {
		a.HomeSince = time.UnixMilli(arrived).UTC()
	}
	for _, v := range x.GetRoaming().GetVisits() {
		a.Visits = append(a.Visits, archive.Visit{Day: time.UnixMilli(v.GetDay()).UTC(), Region: v.GetRegion()})
	}
}

func exportNotifications(s *logpb.NotificationSettings) archive.Notifications {
	n := archive.Notifications{Level: s.GetLevel(), Email: s.GetEmail(), PushSubscriptions: len(s.GetSubscriptions())}
	if q := s.GetQuiet(); q.GetZone() != "" {
		from, to := q.GetFrom(), q.GetTo() // in minutes
		n.QuietHours = fmt.Sprintf("%02d:%02d-%02d:%02d %s", from/60, from%60, to/60, to%60, q.GetZone())
	}
	return n
}
