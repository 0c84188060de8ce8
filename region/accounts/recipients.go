package accounts

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// Homes finds and assigns the regions that serve users.
type Homes interface {
	// ServingRegion returns "" for an unknown user.
	ServingRegion(ctx context.Context, user string) (string, error)
	// SignIn is ServingRegion, but gives an unknown user a home, which is tokenHome if that region accepts new users.
	SignIn(ctx context.Context, user, tokenHome string) (string, error)
	// RegisterNew gives a user who is new to all regions a home, and tells them all.
	RegisterNew(ctx context.Context, user string) (string, error)
	// NewUsersHome returns the home of the users who register in this region.
	NewUsersHome(ctx context.Context) (string, error)
}

// Recipients handles what the recipients of notifications request without a token. Each request has a secret instead,
// which is stored with the user's settings. So the secret moves and fails over with the user, and ends with an erasure.
type Recipients struct {
	regioncall.Caller

	accounts *Accounts
	homes    Homes
}

// NewRecipients returns the Recipients of a region.
func NewRecipients(a *Accounts, homes Homes) *Recipients {
	return &Recipients{Caller: a.peers.Caller(), accounts: a, homes: homes}
}

// HashSecret returns what a push subscription stores of its secret, or nil for "". A reader of the database or of a
// backup thus can't redirect a user's notifications.
func HashSecret(secret string) []byte {
	if secret == "" {
		return nil
	}
	hash := sha256.Sum256([]byte(secret))
	return hash[:]
}

// Serve handles a request in the region that serves its user. It is idempotent. An unknown user and a wrong secret get
// the same reply.
func (r *Recipients) Serve(ctx context.Context, q *querypb.RecipientRequest) (*querypb.RecipientReply, error) {
	if event.CheckUser(q.GetUser()) != nil || q.GetSecret() == "" {
		return &querypb.RecipientReply{}, nil
	}

	region, err := r.homes.ServingRegion(ctx, q.GetUser())
	if err != nil || region == "" {
		return &querypb.RecipientReply{}, err
	}
	return recipientCall.In(ctx, r, region, q)
}

var recipientCall = regioncall.Declare("/parley.link.v1.Region/ServeRecipient", (*Recipients).serveHere,
	regioncall.Policy{Timeout: shard.Timeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails})

// serveHere is Serve for a user whom this region serves.
func (r *Recipients) serveHere(ctx context.Context, q *querypb.RecipientRequest) (*querypb.RecipientReply, error) {
	all, err := r.accounts.Notifications(ctx, []string{q.GetUser()})
	if err != nil {
		return nil, err
	}

	settings := all[q.GetUser()]
	reply := &querypb.RecipientReply{}
	if q.GetUnsubscribe() {
		reply.Accepted = isSameSecret([]byte(settings.GetUnsubscribeKey()), []byte(q.GetSecret()))
		if reply.GetAccepted() && settings.GetEmail() != "" {
			err = r.accounts.ChangeNotifications(ctx, &logpb.NotificationChange{User: q.GetUser(), Email: new("")})
		}
		return reply, err
	}

	subscription := subscriptionWith(settings, q.GetSecret())
	reply.Accepted = subscription != nil
	switch {
	case subscription == nil:
	case q.GetRenewed() != nil:
		err = r.renew(ctx, q.GetUser(), subscription, q.GetRenewed())
	default:
		reply.Read, err = r.selectRead(ctx, q.GetUser(), q.GetShown())
	}
	return reply, err
}

func isSameSecret(stored, presented []byte) bool {
	return len(stored) > 0 && subtle.ConstantTimeCompare(stored, presented) == 1
}

// subscriptionWith returns the latest subscription with a secret, or nil.
func subscriptionWith(settings *logpb.NotificationSettings, secret string) *logpb.PushSubscription {
	hash := HashSecret(secret)
	for _, s := range slices.Backward(settings.GetSubscriptions()) {
		if isSameSecret(s.GetSecretHash(), hash) {
			return s
		}
	}
	return nil
}

// renew replaces a subscription. The new one still ends with the token that set up the old one.
func (r *Recipients) renew(ctx context.Context, user string, old, renewed *logpb.PushSubscription) error {
	return r.accounts.ChangeNotifications(ctx, &logpb.NotificationChange{
		User:        user,
		Unsubscribe: old.GetEndpoint(),
		Subscribe: &logpb.PushSubscription{
			Endpoint:   renewed.GetEndpoint(),
			P256Dh:     renewed.GetP256Dh(),
			Auth:       renewed.GetAuth(),
			Issued:     old.GetIssued(),
			TokenId:    old.GetTokenId(),
			SecretHash: old.GetSecretHash(),
		},
	})
}

// selectRead returns the messages that a user has read.
func (r *Recipients) selectRead(
	ctx context.Context, user string, shown []*querypb.ShownMessage,
) (read []*querypb.ShownMessage, err error) {
	for _, m := range shown {
		conv, err := event.ConvFromBytes(m.GetConv())
		if err != nil {
			return nil, err
		}
		isRead, err := r.hasRead(ctx, user, conv, logpb.ToID(m.GetId()))
		if err != nil {
			return nil, err
		}
		if isRead {
			read = append(read, m)
		}
	}
	return read, nil
}

// hasRead reports whether a user has read a message, in the room or in its thread. For a member, a deleted message
// counts as read, so that a browser closes its notification even if the correction was lost.
func (r *Recipients) hasRead(ctx context.Context, user string, conv event.Conv, id event.ID) (bool, error) {
	sh := r.accounts.shards.Of(conv)
	upto, err := sh.ReadUpTo(ctx, conv, user)
	if err != nil {
		return false, err
	}

	e, err := sh.Event(ctx, conv, id)
	if err != nil {
		return false, err
	}

	isCovered := upto.Get(id.Origin) >= id.Seq
	if e == nil {
		return isCovered, nil
	}
	if e.IsDeleted() {
		asMember, err := sh.View(ctx, conv, user)
		return isCovered || asMember != nil, err
	}

	marks, err := sh.ThreadMarks(ctx, conv, user, []*event.Event{e})
	return marks.HasRead(e, upto), err
}
