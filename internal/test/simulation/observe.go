package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// observations holds the value that each witness, a user or a region's operator, sees for each fact.
type observations map[fact]map[string]string

// witness records the observations of one witness.
type witness struct {
	name string
	all  observations
}

func (w witness) sees(f fact, value string) {
	if w.all[f] == nil {
		w.all[f] = make(map[string]string)
	}
	w.all[f][w.name] = value
}

// hasSeen reports whether any witness has seen a value of a fact.
func (o observations) hasSeen(f fact, value string) bool {
	return slices.Contains(slices.Collect(maps.Values(o[f])), value)
}

// facts returns the observed facts in a fixed order.
func (o observations) facts() []fact {
	return slices.SortedFunc(maps.Keys(o), func(a, b fact) int { return cmp.Compare(a.String(), b.String()) })
}

// reachableUsers returns the users who can sign in, with their current homes.
func (r *run) reachableUsers(ctx context.Context) (all []User, err error) {
	page, err := r.world.Regions[0].Admin().Users(ctx, admin.PageRequest{})
	for _, u := range page.Users {
		if r.isUser(u.User) && !u.Deactivated {
			all = append(all, User{Name: u.User, Home: u.Home})
		}
	}
	return all, err
}

// observeAsOperator records what the admin API of a region shows.
func (r *run) observeAsOperator(ctx context.Context, o observations, region *worldtest.Region) error {
	w, api := witness{name: operator + "@" + region.Name, all: o}, region.Admin()
	users, usersErr := api.Users(ctx, admin.PageRequest{})
	admins, adminsErr := api.Administrators(ctx)
	rooms, roomsErr := api.Rooms(ctx, admin.PageRequest{})
	var team struct{ Name string }
	teamErr := r.request(ctx, http.MethodGet, region.URL()+"/v1/team", nil, nil, &team)
	if err := errors.Join(usersErr, adminsErr, roomsErr, teamErr); err != nil {
		return err
	}

	w.sees(fact{kind: teamName}, team.Name)
	if unreachable := slices.Concat(users.Unreachable, rooms.Unreachable); len(unreachable) > 0 {
		return fmt.Errorf("unreachable: %v", unreachable)
	}

	for _, u := range users.Users {
		w.sees(homeOf(u.User), u.Home)
		w.sees(botOf(u.User), valueOf(u.Bots > 0))
		w.sees(fact{kind: displayName, name: u.User}, u.Name)
		w.sees(active(u.User), valueOf(!u.Deactivated))
		w.sees(administrator(u.User), valueOf(slices.Contains(admins.Users, u.User)))
	}

	errs := []error{r.observeReports(ctx, w, region), r.observeFootholds(ctx, w, region.URL())}
	for name, conv := range r.convs {
		if !conv.isDirect && r.mayStore(region.Name, conv) {
			errs = append(errs, r.observeRoom(ctx, w, api, name, rooms.Rooms))
		}
	}

	for name, d := range r.devices {
		err := r.usesToken(d.token)(ctx, region.URL())
		w.sees(signedIn(name), valueOf(err == nil))
		if outcomeOf(err) == unknown {
			errs = append(errs, fmt.Errorf("device %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// observeReports records the open reports about each conversation. A region outside the zone must have none about
// pinned rooms.
func (r *run) observeReports(ctx context.Context, w witness, region *worldtest.Region) error {
	var open admin.MessageReports
	reports := region.Admin().URL + "/reports"
	if err := r.request(ctx, http.MethodPost, reports, region.AdminHeader(), object{}, &open); err != nil {
		return err
	}

	for name, conv := range r.convs {
		var about []string
		for _, x := range open.Reports {
			if x.Room == conv.id.String() {
				about = append(about, x.Reporter+" "+x.Message)
			}
		}
		if r.mayStore(region.Name, conv) {
			r.seesReports(w, name, about)
		} else if len(about) > 0 {
			r.report(Violation{
				Promise: staysInZone,
				Case:    "report",
				Detail:  region.Name + " has a report about " + name,
			})
		}
	}
	return nil
}

// seesReports records the open reports about a conversation. Each is a reporter and the ID of a message.
func (r *run) seesReports(w witness, conv string, reports []string) {
	w.sees(fact{kind: "reports", room: conv}, describeSet(reports))
	for _, u := range r.users {
		for _, f := range r.declared(isReported, u.Name) {
			if f.room == conv {
				w.sees(f, valueOf(slices.Contains(reports, u.Name+" "+r.posts[f.item].id.String())))
			}
		}
	}
}

func (r *run) observeRoom(ctx context.Context, w witness, api *admin.Client, name string, listed []admin.Room) error {
	request := admin.MembersRequest{Room: r.convs[name].id.String()}
	roles := make(map[string]string)
	i := slices.IndexFunc(listed, func(x admin.Room) bool { return x.ID == request.Room })
	if i >= 0 && listed[i].MemberCount > 0 { // only one region keeps an empty room current
		members, membersErr := api.Members(ctx, request)
		bans, bansErr := api.Bans(ctx, request)
		if err := errors.Join(membersErr, bansErr); err != nil {
			return fmt.Errorf("room %s: %w", name, err)
		}
		for _, m := range members.Members {
			roles[m.User] = m.Role
		}

		for _, u := range r.users {
			isBanned := slices.ContainsFunc(bans.Bans, func(b admin.Ban) bool { return b.User == u.Name })
			w.sees(unbanned(name, u.Name), valueOf(!isBanned))
		}

		room := listed[i]
		w.seesSettings(name, room.Name, room.Public, room.Archived, room.Announcement)
		w.sees(fact{kind: isDefault, room: name}, valueOf(room.Default))
	}

	r.seesMembers(w, name, roles)
	return nil
}

func (w witness) seesSettings(room, name string, isOpen, archived, announcement bool) {
	w.sees(fact{kind: roomName, room: room}, name)
	w.sees(public(room), valueOf(isOpen))
	w.sees(fact{kind: isArchived, room: room}, valueOf(archived))
	w.sees(fact{kind: isAnnouncement, room: room}, valueOf(announcement))
}

func (r *run) seesMembers(w witness, room string, roles map[string]string) {
	for _, u := range r.users {
		role, isIn := roles[u.Name]
		w.sees(member(room, u.Name), valueOf(isIn))
		w.sees(owner(room, u.Name), valueOf(role == event.RoleOwner))
	}
}
