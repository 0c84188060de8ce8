package node

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/systemd"
	"github.com/parley-chat/parley/internal/server/turn"
	"github.com/parley-chat/parley/internal/server/version"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/internal/transport"
)

// errRelayChange rejects a reload that would turn a node into a lone relay, or the reverse.
var errRelayChange = errors.New("turn.only: changed: want the running value, or stop the process and start it again")

// loneRelay is a process with turn.only. It is no member of its region, so it needs none of the region's secrets but
// the relays' own.
type loneRelay struct {
	started *config.Config
	latest  *config.Config // as of the last reload
	loaded  *configFiles
	service *turn.Service
	log     *logger
}

// readRelayFiles reads the only files that a lone relay needs.
func readRelayFiles(c *config.Config) (*configFiles, error) {
	f := &configFiles{}
	var secretErr, tlsErr error
	f.turnSecret, secretErr = readTURNSecret(c.TURN.SecretFile)
	if c.TURN.TLSListen != "" {
		cert, err := textfile.KeyPair(c.Edge.TLS.CertFile, c.Edge.TLS.KeyFile)
		f.edgeCertificate.Store(&cert)
		tlsErr = err
	}
	return f, errors.Join(settingError("turn.secret_file", secretErr), settingError("edge.tls", tlsErr))
}

// serveRelay runs a lone relay until ctx is done. It calls load on SIGHUP.
func serveRelay(ctx context.Context, c *config.Config, load func() (*config.Config, error), log *logger) (err error) {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)

	certificates := newCertificateWatcher(c, log.Logger)
	defer certificates.stop()
	r := &loneRelay{started: c, latest: c, log: log}
	if r.loaded, err = readRelayFiles(c); err != nil {
		return err
	}
	m := newMetrics(c.Region, c.Node, r.loaded.certificateValidities)
	m.registerDroppedLines(log.queue)
	m.unregisterNotReady() // it never serves chat clients
	r.service, err = turn.Start(ctx, turn.Config{
		Settings: c.TURN,
		Secret:   r.loaded.turnSecret,
		TLS:      r.loaded.edgeTLS(),
		Metrics:  m.labeled,
		Logger:   log.Logger,
	})
	if err != nil {
		return err
	}
	var servers httpServers
	defer func() { err = errors.Join(err, servers.close(), r.service.Close()) }()
	if c.Metrics.Listen != "" {
		l, err := transport.TCP().Listen(ctx, c.Metrics.Listen)
		if err != nil {
			return settingError("metrics.listen", err)
		}
		servers.serve(l, m.listenerHandler(), log.Logger)
	}
	log.Info("relay started", "version", version.String(), "region", c.Region, "turn", c.TURN.Listen)
	systemd.NotifyStarted(log.Logger, "Relaying calls")
	for {
		select {
		case <-certificates.due():
			certificates.check(r.latest, r.loaded)
		case <-hangups:
			if err := r.reload(load); err != nil {
				log.Error("invalid configuration: keeping the running one", "err", err)
			}
		case <-ctx.Done():
			log.Info("relay stopping", "reason", context.Cause(ctx))
			return nil
		}
	}
}

// relayStartSettings are the settings of a lone relay that a reload can't apply.
var relayStartSettings = []string{
	"region", "node", "log.format", "metrics.listen",
	"turn.listen", "turn.tls_listen", "turn.address", "turn.nat", "turn.min_port", "turn.max_port",
}

// reload applies a new secret, certificate, log level and quotas. It changes nothing unless all of them are valid.
func (r *loneRelay) reload(load func() (*config.Config, error)) error {
	next, err := load()
	if err != nil {
		return err
	}
	if !next.TURN.Only {
		return errRelayChange
	}

	loaded, err := readRelayFiles(next)
	if err != nil {
		return err
	}

	r.latest = next
	r.log.setLevel(next.Log.Level)
	r.service.Update(next.TURN, loaded.turnSecret)
	if cert := loaded.edgeCertificate.Load(); cert != nil {
		r.loaded.edgeCertificate.Store(cert)
	}
	r.log.Info("configuration reloaded")

	postponed := slices.DeleteFunc(r.started.Differences(next), func(key string) bool {
		return !slices.Contains(relayStartSettings, key)
	})
	if len(postponed) > 0 {
		r.log.Warn("some changed settings need a restart", "settings", postponed)
	}
	return nil
}
