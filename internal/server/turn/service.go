package turn

import (
	"cmp"
	"context"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"log/slog"
	"net/netip"
	"sync/atomic"
	"time"

	pion "github.com/pion/turn/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/config"
)

// credentialLife is how long credentials are valid. A client needs them to refresh its allocation, so they must
// outlast a call.
const credentialLife = 24 * time.Hour

// Config configures a Service.
type Config struct {
	Settings config.TURN // valid
	Secret   string      // shared with the region's other nodes; "" if only this node's relay has to accept it
	TLS      *tls.Config // for Settings.TLSListen
	Metrics  prometheus.Registerer
	Logger   *slog.Logger

	// URL is where a relay without a node reaches this region, or "".
	URL string
	// IsRevoked reports whether the tokens that a user was issued at a time, in Unix seconds, are revoked. It is nil
	// for a relay without a node.
	IsRevoked func(ctx context.Context, user string, issued int64) (bool, error)
}

// Service issues credentials, and runs this node's relay if it has one. It is safe for concurrent use.
type Service struct {
	rules     atomic.Pointer[rules]
	ownSecret string
	url       string
	isRevoked func(ctx context.Context, user string, issued int64) (bool, error)
	relay     *relay // nil without turn.listen
}

// rules are the settings that can change while the relay runs.
type rules struct {
	secret             string
	tickets            cipher.AEAD
	urls               []string
	isForced           bool
	allowed            []netip.Prefix
	allocationsPerUser int
	bytesPerSecond     int
}

// Start opens the relay's listeners, if any. Its errors name the setting that caused them.
func Start(ctx context.Context, c Config) (*Service, error) {
	s := &Service{ownSecret: rand.Text(), url: c.URL, isRevoked: c.IsRevoked}
	s.Update(c.Settings, c.Secret)
	if c.Settings.Listen == "" {
		return s, nil
	}
	var err error
	if s.relay, err = startRelay(ctx, c, s.rules.Load); err != nil {
		return nil, err
	}
	return s, nil
}

// Update applies the settings that don't concern listeners or ports. A new secret ends relayed calls at their next
// refresh, and a new bandwidth applies to users who have no allocation yet.
func (s *Service) Update(t config.TURN, secret string) {
	secret = cmp.Or(secret, s.ownSecret)
	s.rules.Store(&rules{
		secret:             secret,
		tickets:            newTicketCipher(secret),
		urls:               t.URLs,
		isForced:           t.Always,
		allowed:            t.AllowedNetworks(),
		allocationsPerUser: t.AllocationsPerUser,
		bytesPerSecond:     t.BytesPerSecond,
	})
}

// Credentials returns the relays that a user's client may use, and its credentials. There are no URLs if the node
// knows no relay. issued is when the client's token was issued, in Unix seconds.
func (s *Service) Credentials(user string, issued int64) (urls []string, username, password string, expires time.Time) {
	r := s.rules.Load()
	urls = r.urls
	if len(urls) == 0 && s.relay != nil {
		urls = s.relay.urls
	}
	expires = time.Now().Add(credentialLife).Truncate(time.Second)
	name := pseudonym(r.secret, user) + ":" + r.seal(ticket{user: user, issued: issued, url: s.url})
	username, password, err := pion.GenerateLongTermTURNRESTCredentials(r.secret, name, credentialLife)
	if err != nil || len(urls) == 0 {
		return nil, "", "", time.Time{}
	}
	return urls, username, password, expires
}

// IsRevoked answers a relay without a node, which asks whether the token behind a sealed ticket was revoked.
func (s *Service) IsRevoked(ctx context.Context, sealed string) (bool, error) {
	t, ok := s.rules.Load().open(sealed)
	if !ok {
		return false, nil // the relay has accepted it, and may have another secret during a rotation
	}
	return s.isRevoked(ctx, t.user, t.issued)
}

// pseudonym stands for a user in credentials. Unlike a username it has no colon, at which pion would cut it short and
// so let several users share a quota.
func pseudonym(secret, user string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(user))
	return hex.EncodeToString(mac.Sum(nil)[:12])
}

// IsForced reports whether clients must send all calls through a relay.
func (s *Service) IsForced() bool { return s.rules.Load().isForced }

// Close stops the relay, and returns when its allocations have ended.
func (s *Service) Close() error {
	if s.relay == nil {
		return nil
	}
	return s.relay.close()
}
