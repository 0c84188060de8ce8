package notify

import (
	"context"
	"crypto/rand"
	"net/url"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// UnsubscribePath is the path of a digest's unsubscribe link. Its query has user and key.
const UnsubscribePath = "/v1/unsubscribe"

// unsubscribeLink returns the link for the digests of a user in this shard. The first digest to an address creates its
// key.
func (w *worker) unsubscribeLink(ctx context.Context, x *logpb.NotificationSettings) (string, error) {
	user := x.GetUser()
	key := x.GetUnsubscribeKey()
	if key == "" {
		change := &logpb.NotificationChange{User: user, UnsubscribeKey: rand.Text()}
		if err := w.region.Accounts.ChangeNotifications(ctx, change); err != nil {
			return "", err
		}

		stored, err := w.region.Accounts.Notifications(ctx, []string{user})
		key = stored[user].GetUnsubscribeKey()
		if key == "" || stored[user].GetEmail() != x.GetEmail() {
			return "", err // the address may have changed meanwhile
		}
	}

	query := url.Values{"user": {user}, "key": {key}}
	return strings.TrimRight(w.cfg.URL, "/") + UnsubscribePath + "?" + query.Encode(), nil
}
