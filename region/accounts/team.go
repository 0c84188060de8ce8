package accounts

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Team is the reserved user whose profile has the team's name and logo. So they are replicated, merged, restored and
// served like any profile, at any entry version. The profile has no words, so no search finds it.
const Team = event.Administrator

// Team returns the team's name and the hash of its logo, or nil if neither is set.
func (d *Directory) Team(ctx context.Context) (*logpb.Profile, error) {
	found, err := d.Profiles(ctx, []string{Team})
	if len(found) == 0 || len(found[0].GetWords()) > 0 { // someone had this name before it was reserved
		return nil, err
	}
	return found[0], err
}

// SetTeam sets the team's name and logo. x is a profile without a user or words.
func (d *Directory) SetTeam(ctx context.Context, x *logpb.Profile) error {
	old, err := d.Profile(ctx, Team)
	if err != nil {
		return err
	}

	if len(old.GetWords()) > 0 {
		x.KeepsName = false
		x.KeepsPicture = false
	}
	x.User = Team
	return d.SetProfile(ctx, x)
}
