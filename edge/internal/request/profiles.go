package request

import (
	"context"
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/lookalike"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/picture"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var profileFrames = []declaration{
	declare(setProfile, serial, changePolicy.For(policy.AllBots).Costing(5)).route("PATCH /v1/profile"),
	declare(getProfiles, parallel, readPolicy.WithParticipants()).
		extraCost(func(f *wire.GetProfiles) int { return len(f.Users) / 10 }).
		reads(func(g gathering, f *wire.GetProfiles) { g.Profiles(f.Users) }).
		route("GET /v1/users"),
	declare(findUsers, parallel, readPolicy.For(policy.UnlimitedBots).Costing(searchCost)).
		route("GET /v1/users/search"),
}

// The values of Node.Directory: which users a search by name can find.
const (
	DirectoryAll      = "all"
	DirectoryContacts = "contacts" // only users who share a conversation with the searching user
	DirectoryNone     = "none"
)

const (
	// maxCandidates is how many users with a matching name each shard returns for DirectoryContacts. The contacts are
	// selected from them.
	maxCandidates = 1000
	// maxStatusYears is how far ahead a status can expire.
	maxStatusYears = 10
	// PicturesPath begins the URL of each profile picture.
	PicturesPath = "/v1/pictures/"
)

// setProfile changes the user's own profile. Fields that are missing keep their value.
func setProfile(ctx context.Context, s *Session, f *wire.SetProfile) (wire.ServerFrame, error) {
	if s.User == accounts.Team { // someone who had this name before it was reserved
		return nil, coded.New(coded.Forbidden, sentence.ProfileNotAllowed)
	}

	old, err := s.Region.Directory.Profile(ctx, s.User)
	if err != nil {
		return nil, err
	}

	x := &logpb.Profile{User: s.User, Name: old.GetName(), Picture: old.GetPicture(), PictureType: old.GetPictureType()}
	// Another device may change the omitted fields meanwhile.
	x.KeepsName = f.Name == nil
	x.KeepsPicture = f.Picture == nil
	if f.Name != nil {
		x.Name = strings.TrimSpace(*f.Name)
		if strings.ContainsFunc(x.Name, accounts.IsInvisible) {
			return nil, coded.Errorf(coded.BadRequest, "name: must not contain control characters")
		}
		if lookalike.IsInvisible(x.GetName()) {
			return nil, coded.New(coded.BadRequest, sentence.ProfileNameInvisible)
		}
	}
	if f.Picture != nil {
		if x.PictureType, x.Picture, err = picture.DecodeProfile(*f.Picture); err != nil {
			return nil, coded.Errorf(coded.BadRequest, "picture: %v", err)
		}
	}
	x.Words = accounts.ProfileWords(x.GetName(), s.User)

	change, err := detailsOf(f)
	if err != nil {
		return nil, err
	}
	if change.SizeVT() == 0 { // SetProfile also works with earlier entry versions
		return &wire.OK{Re: f.ID}, s.Region.Directory.SetProfile(ctx, x)
	}
	change.Profile = x
	return &wire.OK{Re: f.ID}, s.Region.Directory.ChangeProfile(ctx, change)
}

// detailsOf returns what a request changes besides the name and picture.
func detailsOf(f *wire.SetProfile) (*logpb.ProfileChange, error) {
	change := &logpb.ProfileChange{TimeZone: f.TimeZone, HidesTime: f.HidesTime}
	if f.Status != nil {
		change.Status = &logpb.UserStatus{Text: strings.TrimSpace(*f.Status), Until: f.StatusUntil}
	}

	text := change.GetStatus().GetText()
	zone := change.GetTimeZone()
	switch {
	case strings.ContainsFunc(text, func(r rune) bool { return accounts.IsInvisible(r) && !isEmojiTag(r) }):
		return nil, coded.Errorf(coded.BadRequest, "status: must be one line, without control characters")
	case f.StatusUntil != 0 && text == "":
		return nil, coded.Errorf(coded.BadRequest, "status: missing: with status_until, want the text that expires")
	case hasExpired(change.GetStatus()) || f.StatusUntil > time.Now().AddDate(maxStatusYears, 0, 0).UnixMilli():
		return nil, coded.Errorf(coded.BadRequest,
			"status_until: %d: want a time in the next %d years, in Unix milliseconds", f.StatusUntil, maxStatusYears)
	}
	if _, err := time.LoadLocation(zone); err != nil || zone == "Local" {
		return nil, coded.Errorf(coded.BadRequest, "time_zone: %q: want an IANA time zone, such as Europe/Berlin", zone)
	}
	return change, nil
}

// isEmojiTag reports whether a character can be part of a flag such as Scotland's.
func isEmojiTag(r rune) bool { return r >= '\U000e0020' && r <= '\U000e007f' }

func hasExpired(status *logpb.UserStatus) bool {
	return status.GetUntil() != 0 && status.GetUntil() <= time.Now().UnixMilli()
}

// DescribeProfile returns a profile as clients receive it.
func DescribeProfile(x *logpb.Profile) wire.Profile {
	p := wire.Profile{User: x.GetUser(), Name: x.GetName(), IsDeactivated: x.GetIsDeactivated()}
	if len(x.GetPictureHash()) > 0 {
		p.Picture = PicturesPath + x.GetUser() + "/" + hex.EncodeToString(x.GetPictureHash())
	}
	if status := x.GetStatus(); !hasExpired(status) {
		p.Status = status.GetText()
		p.StatusUntil = status.GetUntil()
	}
	p.HidesTime = x.GetHidesTime()
	if !p.HidesTime {
		p.TimeZone = x.GetTimeZone()
	}
	return p
}

// getProfiles responds with the profile of each user in the request, in its order. To a participant, anyone with
// whom they share no conversation looks like a user who doesn't exist.
func getProfiles(ctx context.Context, s *Session, f *wire.GetProfiles) (wire.ServerFrame, error) {
	found, err := s.Region.Directory.Profiles(ctx, f.Users)
	if err != nil {
		return nil, err
	}

	response := &wire.Profiles{Re: f.ID, Users: make([]wire.Profile, len(f.Users))}
	response.CanSetStatus = slices.Contains(f.Users, s.User) && !s.isParticipant()

	byUser := make(map[string]*logpb.Profile, len(found))
	for _, x := range found {
		byUser[x.GetUser()] = x
	}
	for i, user := range f.Users {
		response.Users[i].User = user
		if byUser[user] != nil {
			response.Users[i] = DescribeProfile(byUser[user])
		}
	}
	markBots(ctx, s, response.Users)

	if !s.isParticipant() {
		return response, nil
	}

	contacts, err := s.contacts(ctx, f.Users)
	if err != nil {
		return nil, err
	}
	for i, user := range f.Users {
		if _, isContact := contacts[user]; !isContact {
			response.Users[i] = wire.Profile{User: user}
		}
	}
	return response, nil
}

// markBots marks the profiles of bots, including removed ones. A person's name can have a colon too, so the name
// doesn't decide. A bot whose creator's shard is unavailable stays unmarked, rather than fail the request.
func markBots(ctx context.Context, s *Session, profiles []wire.Profile) {
	byCreator := make(map[string][]*logpb.Bot)
	for i, p := range profiles {
		creator := state.BotCreator(p.User)
		if creator == event.Administrator { // an imported bot, unless a person has taken the name
			actual, _ := s.Region.UserShard(p.User).CreatorOf(ctx, p.User)
			profiles[i].IsBot = actual != ""
			continue
		}

		if _, isKnown := byCreator[creator]; !isKnown && creator != "" {
			byCreator[creator], _ = s.Region.Accounts.Bots(ctx, creator)
		}
		profiles[i].IsBot = slices.ContainsFunc(byCreator[creator], func(b *logpb.Bot) bool {
			return b.GetUser() == p.User
		})
	}
}

// findUsers responds with the users whom the operator lets this user find, or with members of a conversation.
func findUsers(ctx context.Context, s *Session, f *wire.Find) (wire.ServerFrame, error) {
	if !f.Conv.IsZero() {
		return findMembers(ctx, s, f)
	}

	directory := s.Directory()
	if directory == DirectoryNone {
		return nil, coded.Errorf(coded.Forbidden, "text: user search is disabled on this server")
	}

	limit := f.Limit
	if directory != DirectoryAll {
		limit = maxCandidates
	}
	found, more, err := s.Region.Directory.FindProfiles(ctx, f.Text, limit)
	if err == nil && directory != DirectoryAll {
		found, err = s.onlyContacts(ctx, found)
	}
	if err != nil {
		return nil, err
	}

	isProbe := func(x *logpb.Profile) bool { return strings.HasPrefix(x.GetUser(), state.ProbePrefix) }
	found = slices.DeleteFunc(found, isProbe)
	response := &wire.Profiles{Re: f.ID, Incomplete: more && len(found) < f.Limit}
	for _, x := range found[:min(len(found), f.Limit)] {
		response.Users = append(response.Users, DescribeProfile(x))
	}
	markBots(ctx, s, response.Users)
	return response, nil
}

// onlyContacts removes the profiles of users who share no conversation with the session's user, or who have a block in
// either direction.
func (s *Session) onlyContacts(ctx context.Context, profiles []*logpb.Profile) ([]*logpb.Profile, error) {
	if len(profiles) == 0 {
		return nil, nil
	}

	users := make([]string, len(profiles))
	for i, x := range profiles {
		users[i] = x.GetUser()
	}
	contacts, err := s.contacts(ctx, users)
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(profiles, func(x *logpb.Profile) bool {
		contact, isContact := contacts[x.GetUser()]
		return !isContact || contact.IsBlocked
	}), nil
}

// ServePicture serves the picture of a profile. The path contains a hash of the picture. So only clients that have
// received the profile know the path, and a cached response never becomes outdated.
func (n *Node) ServePicture(w http.ResponseWriter, r *http.Request) {
	user := r.PathValue("user")
	header := w.Header()
	header.Set("Access-Control-Allow-Origin", "*")
	header.Set("Cross-Origin-Resource-Policy", "cross-origin")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	header.Set("Cache-Control", "no-store")

	var x *logpb.Profile
	err := event.CheckUser(user)
	if err == nil {
		if x, err = n.Region.Directory.Profile(r.Context(), user); err != nil {
			http.Error(w, "503 temporarily unavailable: try again", http.StatusServiceUnavailable)
			return
		}
	}
	if len(x.GetPicture()) == 0 || hex.EncodeToString(x.GetPictureHash()) != r.PathValue("picture") {
		http.Error(w, "404 image not found", http.StatusNotFound)
		return
	}

	header.Set("Cache-Control", "public, max-age=31536000, immutable")
	header.Set("Content-Type", x.GetPictureType())
	_, _ = w.Write(x.GetPicture())
}
