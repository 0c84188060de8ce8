package shard

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// ErrNameReserved is an ErrUnavailable: a region is registering a built-in account with the name, and may yet fail.
var ErrNameReserved = fmt.Errorf("%w: the username is being registered", ErrUnavailable)

// RetryIfReserved returns ErrNameReserved for a refusal with the code coded.NameReserved, and otherwise err.
func RetryIfReserved(err error) error {
	if coded.CodeOf(err) == coded.NameReserved {
		return ErrNameReserved
	}
	return err
}

// Logins returns the logins or reservations of this shard that q selects. The result may be nil.
func (s Shard) Logins(ctx context.Context, q *logpb.LoginsQuery) (*logpb.Logins, error) {
	return loginsQuery.ask(ctx, s, q)
}

var loginsQuery = register(query[*logpb.LoginsQuery, *logpb.Logins]{
	encodeRequest: func(q *logpb.LoginsQuery) *request {
		return &request{Of: &querypb.AskRequest_Logins{Logins: q}}
	},
	decodeRequest: field((*request).GetLogins),
	read:          leader.Logins,
	encodeReply:   func(found *logpb.Logins) *reply { return &reply{Logins: found} },
	decodeReply:   field((*reply).GetLogins),
})
