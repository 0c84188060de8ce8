package acme

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/caddyserver/certmagic"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

// challengeProtocol is the only application protocol that the authority offers when it checks a name.
const challengeProtocol = "acme-tls/1"

// Config describes a certificate, and where it comes from.
type Config struct {
	Name      string         // in the certificate
	Directory string         // the authority's URL
	Email     string         // at which the authority reaches the operator; may be ""
	Roots     *x509.CertPool // that the authority's own certificate chains to; nil for the system's
	Storage   string         // the directory for the account and the certificate
	Listener  *net.TCPAddr   // on which the node accepts clients, with Manager.Complete
	Logger    *slog.Logger

	renewEvery time.Duration // lets tests renew long before a certificate is due
	retryAfter time.Duration // replaces firstRetryDelay in tests
}

// Manager keeps a certificate valid. A nil Manager has no certificate and no problem, and can be closed.
type Manager struct {
	cfg     Config
	cache   *certmagic.Cache
	magic   *certmagic.Config
	cancel  context.CancelFunc
	failure atomic.Pointer[error] // of the latest attempt
}

// Start loads the stored certificate, and gets or renews it in the background.
func Start(cfg Config) (*Manager, error) {
	m, log := &Manager{cfg: cfg}, libraryLogger(cfg.Logger)
	ready := make(chan struct{})
	m.cache = certmagic.NewCache(certmagic.CacheOptions{
		GetConfigForCert: func(certmagic.Certificate) (*certmagic.Config, error) {
			<-ready
			return m.magic, nil
		},
		RenewCheckInterval: cfg.renewEvery,
		Logger:             log,
	})

	template := certmagic.Config{
		Storage:            &certmagic.FileStorage{Path: cfg.Storage},
		DefaultServerName:  cfg.Name, // a health check may connect to an address
		FallbackServerName: cfg.Name,
		OCSP:               certmagic.OCSPConfig{DisableStapling: true}, // Let's Encrypt has no responder
		OnEvent:            m.onEvent,
		ShouldEmitFunc:     func(event string) bool { return event == "cert_obtained" || event == "cert_failed" },
		Logger:             log,
	}
	if cfg.renewEvery > 0 {
		template.RenewalWindowRatio = 1
	}
	m.magic = certmagic.New(m.cache, template)

	issuer := certmagic.NewACMEIssuer(m.magic, certmagic.ACMEIssuer{
		CA:                   cfg.Directory,
		Email:                cfg.Email,
		Agreed:               true, // by turning ACME on
		TrustedRoots:         cfg.Roots,
		DisableHTTPChallenge: true,
		ListenHost:           cfg.Listener.IP.String(), // it finds the port in use, and leaves challenges to the node
		AltTLSALPNPort:       cfg.Listener.Port,
		Logger:               log,
	})
	issuer.TestCA = "" // the library would retry against the staging server of Let's Encrypt
	m.magic.Issuers = []certmagic.Issuer{issuer}
	template.Issuers = []certmagic.Issuer{unattendedIssuer{issuer}}
	close(ready)

	var ctx context.Context
	ctx, m.cancel = context.WithCancel(context.Background())
	if err := m.manage(ctx, certmagic.New(m.cache, template)); err != nil {
		m.Close()
		return nil, m.explainStorage(err)
	}

	return m, nil
}

// CheckStorage returns an error if the stored certificate would keep the next Start from succeeding.
func (m *Manager) CheckStorage() error {
	if m == nil {
		return nil
	}
	storage, issuer := certmagic.FileStorage{Path: m.cfg.Storage}, m.magic.Issuers[0].IssuerKey()
	_, err := tls.LoadX509KeyPair(
		storage.Filename(certmagic.StorageKeys.SiteCert(issuer, m.cfg.Name)),
		storage.Filename(certmagic.StorageKeys.SitePrivateKey(issuer, m.cfg.Name)))
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return m.explainStorage(err)
}

func (m *Manager) explainStorage(err error) error {
	return fmt.Errorf("%w: if the stored certificate is damaged, remove %s", err, m.cfg.Storage)
}

// manage loads the stored certificate before it returns. Without one, it gets the first in the background, with once.
func (m *Manager) manage(ctx context.Context, once *certmagic.Config) error {
	_, err := m.magic.CacheManagedCertificate(ctx, m.cfg.Name)
	if errors.Is(err, fs.ErrNotExist) {
		go m.obtain(ctx, once)
		return nil
	}
	if err == nil { // it may have expired while the node was down
		go m.cache.RenewManagedCertificates(ctx) //nolint:errcheck // it logs, and the library's timer repeats it
	}
	return err
}

// libraryLogger returns a logger that passes the library's errors on. Its warnings need no operator.
func libraryLogger(log *slog.Logger) *zap.Logger {
	lines := slog.NewLogLogger(log.With("part", "acme").Handler(), slog.LevelWarn).Writer()
	encoder := zapcore.NewConsoleEncoder(zapcore.EncoderConfig{
		MessageKey:     "message",
		EncodeDuration: zapcore.StringDurationEncoder,
		EncodeTime:     zapcore.RFC3339TimeEncoder,
	})
	return zap.New(zapcore.NewCore(encoder, zapcore.AddSync(lines), zapcore.ErrorLevel))
}

func (m *Manager) onEvent(_ context.Context, event string, data map[string]any) error {
	if err, hasFailed := data["error"].(error); hasFailed {
		m.failure.Store(&err)
	} else if event == "cert_obtained" {
		m.failure.Store(nil)
		m.cfg.Logger.Info("got a certificate for clients", "name", m.cfg.Name, "authority", m.cfg.Directory)
	}
	return nil
}

// Close ends the work in the background.
func (m *Manager) Close() {
	if m != nil {
		m.cancel()
		m.cache.Stop()
	}
}

// Complete makes a server's TLS configuration use the certificate, and answer the authority's challenges.
func (m *Manager) Complete(c *tls.Config) {
	c.GetCertificate = m.magic.GetCertificate
	challenge := c.Clone()
	challenge.NextProtos = []string{challengeProtocol} // in c, it would turn away clients that offer other protocols
	c.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if slices.Equal(hello.SupportedProtos, challenge.NextProtos) {
			return challenge, nil
		}
		return nil, nil
	}
}

// Certificate returns the latest certificate, or nil before the first.
func (m *Manager) Certificate() (latest *x509.Certificate) {
	if m == nil {
		return nil
	}
	for _, c := range m.cache.AllMatchingCertificates(m.cfg.Name) {
		if latest == nil || c.Leaf.NotAfter.After(latest.NotAfter) {
			latest = c.Leaf
		}
	}
	return latest
}

// Problem returns why the latest attempt to get a certificate has failed, or that there is none yet.
func (m *Manager) Problem() error {
	if m == nil {
		return nil
	}
	if failure := m.failure.Load(); failure != nil {
		return fmt.Errorf("cannot get one for %s: check that its port 443 leads to this node: %w", m.cfg.Name, *failure)
	}
	if m.Certificate() == nil {
		return errors.New("waiting for the first one from " + m.cfg.Directory)
	}
	return nil
}

// Warning returns what to tell someone who is about to connect while there is no valid certificate, or "".
func (m *Manager) Warning() string {
	if c := m.Certificate(); m == nil || (c != nil && time.Now().Before(c.NotAfter)) {
		return ""
	}
	warning := "the link won't open until this node has a valid certificate"
	if err := m.Problem(); err != nil {
		warning += ": " + err.Error()
	}
	return warning
}
