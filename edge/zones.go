package edge

import "github.com/parley-chat/parley/region/commitlog/logpb"

// createCommand returns the command that creates a conversation, pinned to a zone unless that is "".
func (s *session) createCommand(zone string, m *logpb.ConversationChange) (_ *logpb.Command, err error) {
	if zone == "" {
		return &logpb.Command{CreateConversation: m}, nil
	}
	if m.Zone, err = s.srv.region.NewZone(zone); err != nil {
		return nil, err
	}
	return &logpb.Command{CreatePinnedRoom: m}, nil
}
