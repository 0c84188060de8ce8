package login

import (
	"errors"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

// enabled guards an action that needs built-in accounts to be on.
func enabled(serve action) action {
	return func(c *call) (any, error) {
		if c.cfg == nil {
			return nil, errOff
		}
		return serve(c)
	}
}

// limited guards an action as enabled does, and counts the attempt toward the limit of its address. The attempt is
// refunded if the node is too busy to check it, or the action sets call.isUntried, or succeeds without setting
// call.isCharged.
func (h *Handler) limited(serve action) action {
	return enabled(func(c *call) (any, error) {
		address := c.addressGroup()
		perMinute := c.cfg.AttemptsPerAddress
		if err := h.throttle.beginAttempt(address, perMinute, time.Now()); err != nil {
			return nil, err
		}
		defer h.throttle.endAttempt(address)

		body, err := serve(c)
		if errors.Is(err, errBusy) || c.isUntried || (err == nil && !c.isCharged) {
			h.throttle.forgive(address, perMinute)
		}
		return body, err
	})
}

// builtIn guards an action of a signedIn route that needs a built-in account. It sets call.login.
func (h *Handler) builtIn(serve action) action {
	return enabled(func(c *call) (_ any, err error) {
		if !accounts.IsDeviceID(c.identity.TokenID) {
			return nil, coded.New(coded.Forbidden, sentence.AccountManagedByProvider)
		}
		if c.login, err = h.region.Logins.Latest(c.ctx, c.identity.User); err != nil {
			return nil, err
		}
		return serve(c)
	})
}

// confirmed guards an action as builtIn does, and also requires a proof from prove. It sets call.proved.
func (h *Handler) confirmed(serve action) action {
	return h.builtIn(func(c *call) (_ any, err error) {
		// The session may have ended in the user's home, with the password behind its proof.
		if _, isSignedIn := c.login.FindDevice(c.identity.TokenID); !isSignedIn {
			return nil, errSignedOut
		}
		if c.proved, err = checkProof(c); err != nil {
			return nil, err
		}
		return serve(c)
	})
}
