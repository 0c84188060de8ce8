package request

import (
	"slices"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// addKeptFields copies the fields that an edit keeps from the message's current content, because the event of an edit
// always has all of them. A bot that can't read may keep them too, since they are its own. If the user has no such
// message, the commit log says so.
func addKeptFields(s *Session, f *wire.Send) error {
	if len(f.Keep) == 0 || f.Conv.IsEncrypted() {
		return nil
	}

	ctx, cancel := progress.WithTimeout(s.Context, forwardTimeout)
	defer cancel()
	page, err := s.Region.History.Read(ctx, f.Conv, history.Query{Messages: []event.ID{f.Ref}, Member: s.User})
	if coded.CodeOf(err) == coded.NotFound {
		return nil
	}
	if err != nil || len(page.Events) == 0 || page.Events[0].From != s.User {
		return err
	}

	current := page.Events[0]
	if slices.Contains(f.Keep, "text") {
		f.Text = current.Text
	}
	if slices.Contains(f.Keep, "data") {
		f.Data = current.Data
	}
	if slices.Contains(f.Keep, "mentions") {
		f.Mentions = current.Mentions
	}
	return nil
}
