package node

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/internal/transport"
)

// certificateInterval is how often the certificate files are read. Polling also notices a swapped symbolic link, which
// is how Kubernetes and certbot renew them.
const certificateInterval = 5 * time.Second

// certificateWatcher puts renewed certificates to use without a reload. One goroutine uses it at a time.
type certificateWatcher struct {
	log        *slog.Logger
	ticker     *time.Ticker
	edge, peer watchedFiles
}

// watchedFiles has the digests of a set of files at different times.
type watchedFiles struct {
	inUse    filesDigest
	seen     filesDigest // at the previous check
	reported filesDigest // when they were last found invalid
}

type filesDigest [sha256.Size]byte

// newCertificateWatcher must be called before the certificates are first read, so that it misses no change.
func newCertificateWatcher(c *config.Config, log *slog.Logger) *certificateWatcher {
	return &certificateWatcher{
		log:    log,
		ticker: time.NewTicker(certificateInterval),
		edge:   watchedFiles{inUse: edgeDigest(c)},
		peer:   watchedFiles{inUse: peerDigest(c)},
	}
}

// due receives a value when it is time to call check.
func (w *certificateWatcher) due() <-chan time.Time { return w.ticker.C }

func (w *certificateWatcher) stop() { w.ticker.Stop() }

// check replaces the certificates in loaded whose files have changed and are valid.
func (w *certificateWatcher) check(c *config.Config, loaded *configFiles) {
	if loaded.edgeCertificate.Load() != nil && c.Edge.TLS.CertFile != "" {
		w.renew("edge.tls", &w.edge, edgeDigest(c), func() error { return loaded.renewEdgeCertificate(c) })
	}
	if loaded.peerTLS != nil {
		w.renew("peer.tls", &w.peer, peerDigest(c), func() error { return loaded.renewPeerCertificates(c, w.log) })
	}
}

// renew calls use if files have changed, and then stayed the same for one interval: they may be written one by one.
func (w *certificateWatcher) renew(setting string, files *watchedFiles, now filesDigest, use func() error) {
	isSettled := now == files.seen
	files.seen = now
	if now == files.inUse || !isSettled {
		return
	}
	err := use()
	if err == nil {
		files.inUse = now
		w.log.Info("certificate reloaded", "setting", setting)
	} else if now != files.reported {
		files.reported = now
		w.log.Warn("cannot use the changed certificate: keeping the current one", "setting", setting, "err", err)
	}
}

func (f *configFiles) renewEdgeCertificate(c *config.Config) error {
	file := c.Edge.TLS.CertFile
	cert, err := textfile.KeyPair(file, c.Edge.TLS.KeyFile)
	if err != nil {
		return err
	}
	if err := checkNotTruncated(file); err != nil {
		return err
	}
	if leaf, now := cert.Leaf, time.Now(); now.Before(leaf.NotBefore) || now.After(leaf.NotAfter) {
		return fmt.Errorf("%s is valid only from %v to %v", file, leaf.NotBefore, leaf.NotAfter)
	}
	f.replaceEdgeCertificate(&cert)
	return nil
}

func (f *configFiles) renewPeerCertificates(c *config.Config, log *slog.Logger) error {
	for _, file := range []string{c.Peer.TLS.CAFile, c.Peer.TLS.CertFile} {
		if err := checkNotTruncated(file); err != nil {
			return err
		}
	}
	next, err := readPeerTLS(c, transport.TCP(), log)
	if err == nil {
		f.peerTLS.UseCertificates(next)
	}
	return err
}

// checkNotTruncated returns an error if a PEM file ends within a certificate, which parsers would silently skip.
func checkNotTruncated(file string) error {
	text, err := textfile.Read(file)
	if err == nil && bytes.Count(text, []byte("-----BEGIN ")) != bytes.Count(text, []byte("-----END ")) {
		return fmt.Errorf("%s ends within a certificate", file)
	}
	return err
}

func edgeDigest(c *config.Config) filesDigest {
	return digestOf(c.Edge.TLS.CertFile, c.Edge.TLS.KeyFile)
}

func peerDigest(c *config.Config) filesDigest {
	return digestOf(c.Peer.TLS.CAFile, c.Peer.TLS.CertFile, c.Peer.TLS.KeyFile)
}

func digestOf(files ...string) filesDigest {
	sum := sha256.New()
	for _, file := range files {
		text, _ := os.ReadFile(file) // a missing file counts as empty
		sum.Write(text)
	}
	return filesDigest(sum.Sum(nil))
}
