package edge

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"time"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/coded"
)

// anonymousBurst is the burst of Limits.RequestsPerAddress: an address can save up its allowance for this long.
const anonymousBurst = time.Minute

// AdmitAnonymous implements api.Server.
//
// Many people can share an address, so each route has its own allowance, and a signed-in person falls back on a second
// allowance. The second allowance is per token, so that the thief of one token can't keep the user from signing out
// with another token.
func (s *Server) AdmitAnonymous(ctx context.Context, r *http.Request, token string, cost int) *wire.Error {
	perSecond := s.rules.Load().Limits.RequestsPerAddress
	if perSecond == 0 {
		return nil
	}

	take := func(sender string) (wait time.Duration) {
		price := time.Duration(cost) * time.Second / time.Duration(perSecond)
		return s.anonymous.Take(r.Pattern+" "+sender, price, time.Now())
	}

	from, _ := netip.ParseAddrPort(r.RemoteAddr) // clients without an address share one allowance
	wait := take(transport.AddressGroup(from.Addr()).String())
	if wait > 0 && token != "" {
		if id, err := s.verifier.VerifyPerson(ctx, token); err == nil { // revocations are left to the route
			wait = take(fmt.Sprintf("%q %q %d", id.User, id.TokenID, id.Issued.Unix()))
		}
	}
	if wait == 0 {
		return nil
	}

	s.metrics.refusedConnections.WithLabelValues("rate").Inc()
	e := errorframe.New(coded.RateLimited, sentence.NetworkRateLimited)
	e.RetryMS = max(wait, time.Second).Milliseconds()
	return e
}
