package request

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/lookalike"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/rooms"
)

// Archiving a room or limiting it to announcements ends a flood, so these are not shed with the room's events.
var roomSettingFrames = []declaration{
	declare(configure, serial, changePolicy.Costing(5)).route("PATCH /v1/conversations/{conv}/settings"),
	declare(deleteRoom, serial, changePolicy.Costing(5)).route("DELETE /v1/conversations/{conv}"),
}

func configure(ctx context.Context, s *Session, f *wire.Configure) (wire.ServerFrame, error) {
	settings := changedSettings(f)
	if slices.Contains(settings, event.SettingPublic) || slices.Contains(settings, event.SettingUnarchived) {
		v, err := s.view(ctx, f.Conv)
		if err == nil && v.Role == event.RoleOwner && rooms.ClaimsName(v.Settings, settings) {
			err = s.Region.Rooms.CheckName(ctx, f.Conv, v.Name, v.Zone != nil)
		}
		if err != nil {
			return nil, err
		}
	}

	return configureRoom(ctx, s, f.ID, f.Conv, settings...)
}

// changedSettings returns the texts of the events that a frame asks for.
func changedSettings(f *wire.Configure) (texts []string) {
	add := func(setting string, isOn *bool) {
		if isOn != nil {
			texts = append(texts, state.SettingText(setting, *isOn))
		}
	}

	add(event.SettingPublic, f.Public)
	add(event.SettingAnnouncement, f.Announcement)
	add(event.SettingArchived, f.Archived)
	return texts
}

func deleteRoom(ctx context.Context, s *Session, f *wire.DeleteRoom) (wire.ServerFrame, error) {
	return configureRoom(ctx, s, f.ID, f.Conv, event.SettingDeleted)
}

func configureRoom(
	ctx context.Context, s *Session, id uint64, conv event.Conv, settings ...string,
) (wire.ServerFrame, error) {
	if err := s.Region.Peers.Check(ctx, s.Region.ShardOf(conv), feature.RoomSettings(settings...)); err != nil {
		return nil, err
	}
	change := &logpb.ConversationChange{Conv: conv[:], By: s.User, Settings: settings}
	return s.execute(ctx, id, conv, &logpb.Command{ConfigureRoom: change})
}

// firstSettings returns the settings with which a room is created, if they and its name are allowed.
func firstSettings(ctx context.Context, s *Session, f *wire.Create, conv event.Conv) (settings []string, err error) {
	if lookalike.IsInvisible(f.Name) {
		return nil, rooms.ErrInvisibleName
	}

	if f.Public {
		if err := s.Region.Rooms.CheckName(ctx, conv, f.Name, f.Zone != ""); err != nil {
			return nil, err
		}
		settings = append(settings, event.SettingPublic)
	}
	if f.Announcement {
		settings = append(settings, event.SettingAnnouncement)
	}

	if settings == nil {
		return nil, nil
	}
	return settings, s.Region.Peers.Check(ctx, s.Region.ShardOf(conv), feature.RoomSettings(settings...))
}
