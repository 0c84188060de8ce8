package acme

import (
	"cmp"
	"context"
	"time"

	"github.com/caddyserver/certmagic"

	"github.com/parley-chat/parley/internal/util/retry"
)

// The delays between attempts to get the first certificate. Let's Encrypt allows five failed validations an hour, and
// these allow no more, even with their jitter.
const firstRetryDelay, maxRetryDelay = 3 * time.Minute, 6 * time.Hour

// obtain gets the first certificate, and tries until it has one or ctx ends. The library's own retries end for good
// after some errors, and after 30 days.
func (m *Manager) obtain(ctx context.Context, once *certmagic.Config) {
	for delays := retry.New(cmp.Or(m.cfg.retryAfter, firstRetryDelay), maxRetryDelay); ; {
		err := once.ObtainCertSync(ctx, m.cfg.Name)
		if err == nil {
			_, err = m.magic.CacheManagedCertificate(ctx, m.cfg.Name)
		}
		if err == nil {
			m.failure.Store(nil)
		}
		if err == nil || ctx.Err() != nil {
			return
		}

		m.failure.Store(&err)
		delay := delays.NextBackOff()
		m.cfg.Logger.Warn("cannot get a certificate for clients", "err", err, "retry_in", delay.Round(time.Second))
		if !retry.Sleep(ctx, delay) {
			return
		}
	}
}

// unattendedIssuer never prompts. The library takes a single attempt for an interactive one, and would ask for a
// missing email address on standard input.
type unattendedIssuer struct{ *certmagic.ACMEIssuer }

// PreCheck implements certmagic.PreChecker.
func (i unattendedIssuer) PreCheck(ctx context.Context, names []string, _ bool) error {
	return i.ACMEIssuer.PreCheck(ctx, names, false)
}
