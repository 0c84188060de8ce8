package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/internal/util/retry"
)

// signInPart keeps the OpenID provider's metadata current, and tells the web client where users sign in.
func signInPart(n *Node) part {
	setPage := func(c config.Auth) {
		page := c.SignInURL
		if c.OIDC.Enabled() {
			page = signin.Path
		}
		n.signInPage.Store(&page)
	}

	return part{
		start: func(context.Context) error {
			setPage(n.cfg.Auth)
			n.issuer = n.loaded.issuer
			if n.issuer != nil {
				n.issuer.Start()
			}
			return nil
		},
		status: func(s *report.Sources) { s.Watch(report.SignInFails.While(n.edge.SignInProblem)) },
		run: func(ctx context.Context) {
			if issuer := n.edge.IssuerURL(); issuer != "" {
				_ = retry.Until(ctx, func() (bool, error) { // only a shutdown ends it early
					err := n.region.Bindings.KeepMatchingNames(ctx, issuer)
					return err == nil, err
				})
			}
		},
		reload: func(r *reload) { setPage(r.next.Auth) }, // edgePart applies and claims the rest of auth
		close: func() error {
			if n.issuer != nil {
				n.issuer.Close()
			}
			return nil
		},
	}
}

// setRules applies new rules for clients. If the issuer's configuration is unchanged, the running issuer continues.
// Otherwise a new one replaces it, and starts with the provider metadata of the previous one.
func (n *Node) setRules(r edge.Rules) {
	previous := n.issuer
	if previous != nil && r.Issuer != nil && previous.HasSameConfig(r.Issuer) {
		r.Issuer = previous
	}
	if r.Issuer != nil && r.Issuer != previous {
		if previous != nil {
			r.Issuer.UseMetadataOf(previous)
		}
		r.Issuer.Start()
	}

	n.edge.SetRules(r)
	n.issuer = r.Issuer
	if previous != nil && previous != n.issuer {
		previous.Close()
	}
}

// readAuth reads the keys that sign tokens, and the client secret for the OpenID provider.
func (f *configFiles) readAuth(c config.Auth, log *slog.Logger) (err error) {
	var errs []error
	keys := make([]auth.Key, len(c.Keys))
	for i, k := range c.Keys {
		keys[i], err = auth.ReadKey(k.ID, k.SecretFile)
		keys[i].Role = auth.Role(k.Role)
		errs = append(errs, settingError(fmt.Sprintf("auth.keys[%d].secret_file", i), err))
	}
	f.keys = keys

	// Users who sign in to Parley itself have no role.
	ownKeys := slices.DeleteFunc(slices.Clone(keys), func(k auth.Key) bool { return k.Role != "" })
	keysErr := errors.Join(errs...)
	if keysErr == nil {
		f.verifier, err = auth.New(auth.Config{Keys: keys, Leeway: c.Leeway, MaxLife: c.MaxLife})
		keysErr = settingError("auth.keys", err)
	}
	if keysErr == nil && c.Accounts.Enabled {
		f.accounts, err = accountsOf(c, ownKeys)
		keysErr = settingError("auth.accounts", err)
	}

	if !c.OIDC.Enabled() {
		return keysErr
	}

	secret, err := textfile.ReadSecret(c.OIDC.SecretFile)
	if err == nil && secret == "" && c.OIDC.SecretFile != "" {
		err = fmt.Errorf("%s is empty: want the client secret", c.OIDC.SecretFile)
	}
	if err := errors.Join(keysErr, settingError("auth.oidc.secret_file", err)); err != nil {
		return err
	}

	f.issuer, err = signin.New(issuerConfig(c, secret, ownKeys, log))
	return settingError("auth.oidc", err)
}

// issuerConfig returns the configuration of the OpenID provider in auth.oidc.
func issuerConfig(c config.Auth, secret string, keys []auth.Key, log *slog.Logger) signin.Config {
	return signin.Config{
		Issuer:               c.OIDC.Issuer,
		ClientID:             c.OIDC.ClientID,
		ClientSecret:         secret,
		Scopes:               c.OIDC.Scopes,
		Audiences:            c.OIDC.Audiences,
		UserClaim:            c.OIDC.UserClaim,
		SubjectClaim:         c.OIDC.SubjectClaim,
		RequireVerifiedEmail: c.OIDC.RequireVerifiedEmail,
		Domains:              c.OIDC.Domains,
		Groups:               c.OIDC.Groups,
		GroupsClaim:          c.OIDC.GroupsClaim,
		SessionLife:          sessionLife(c, c.OIDC.SessionLife),
		Leeway:               c.Leeway,
		Keys:                 keys,
		Logger:               log,
	}
}

// accountsOf returns the settings of built-in accounts in auth.accounts.
func accountsOf(c config.Auth, keys []auth.Key) (*edge.Accounts, error) {
	sealer, err := signin.NewSealer(keys)
	if err != nil {
		return nil, err
	}
	return &edge.Accounts{
		Key:                keys[0],
		Sealer:             sealer,
		SignUp:             c.Accounts.SignUp,
		Inviters:           c.Accounts.Inviters,
		PasskeyDomain:      c.Accounts.PasskeyDomain,
		SessionLife:        sessionLife(c, c.Accounts.SessionLife),
		AttemptsPerAddress: c.Accounts.AttemptsPerAddress,
	}, nil
}

// sessionLife caps the life of a session at auth.max_life.
func sessionLife(c config.Auth, life time.Duration) time.Duration {
	if c.MaxLife > 0 {
		return min(life, c.MaxLife)
	}
	return life
}
