package node

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/internal/server/acme"
	"github.com/parley-chat/parley/internal/server/adminserver"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/region/backup"
	"github.com/parley-chat/parley/region/export"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/notify"
)

// configFiles has the content of the files that a configuration names.
type configFiles struct {
	keys          []auth.Key
	verifier      *auth.Verifier
	issuer        *signin.Issuer        // not started; nil without auth.oidc
	accounts      *edge.Accounts        // nil without auth.accounts
	peerNetwork   transport.Network     // to other nodes, with mutual TLS if that is configured
	peerTLS       *transport.TLSNetwork // the same network; nil without TLS
	gossipKeys    [][]byte
	credentials   adminserver.Credentials
	backupTarget  backup.Target // nil without scheduled backups
	fileStorage   files.Bucket  // nil if the region accepts no files
	exportTargets []export.Target
	notifications notify.Config  // Push, Mail, Webhook and HidesContent
	sendHook      *edge.SendHook // nil without send_hook.url
	turnSecret    string         // "" without turn.secret_file
	objectives    *config.Objectives
	probeRoots    *x509.CertPool // nil for the system's

	encryptionKeys keyring.Keys
	lostKeys       []keyring.ID

	edgeCertificate atomic.Pointer[tls.Certificate] // nil without edge.tls.cert_file
	edgeNames       edgeNames                       // empty in a reload
	acmeRoots       *x509.CertPool                  // nil for the system's
	acme            *acme.Manager                   // nil without edge.tls.acme, and in a reload
	digests         map[string][sha256.Size]byte    // of the files, by the setting that names them
}

// CheckFiles reads all the files that a configuration names. The error has a line for each one that cannot be used.
func CheckFiles(c *config.Config) error {
	if c.TURN.Only {
		_, err := readRelayFiles(c)
		return err
	}
	f, err := readConfigFiles(c, transport.TCP(), slog.New(slog.DiscardHandler))
	return errors.Join(err, checkBackupDirectory(f.backupTarget))
}

// readConfigFiles reads all the files that a configuration names. The error has a line for each one that cannot be
// used. The result is never nil.
func readConfigFiles(c *config.Config, network transport.Network, log *slog.Logger) (*configFiles, error) {
	f := &configFiles{peerNetwork: network, digests: c.FileDigests()}
	if c.TURN.Only { // a node's settings were not checked
		return f, errRelayChange
	}

	errs := []error{f.readAuth(c.Auth, log), f.readCertificates(c, log), f.readEncryptionKeys(c.Encryption)}
	var err error
	f.gossipKeys, err = readGossipKeys(c.Gossip.KeyFile)
	errs = append(errs, settingError("gossip.key_file", err))
	f.credentials, err = adminserver.ReadCredentials(c.Admin)
	errs = append(errs, err)

	if c.Backup.To != "" {
		f.backupTarget, err = openBackupTarget(c.Backup, c.Backup.To)
		errs = append(errs, settingError("backup", err))
	}
	f.fileStorage, err = openFileStorage(c)
	errs = append(errs, settingError("files", err))

	f.exportTargets, err = readExportTargets(c)
	errs = append(errs, err)
	f.notifications, err = readNotifications(c.Notifications)
	errs = append(errs, err)
	f.sendHook, err = readSendHook(c)
	errs = append(errs, err)
	f.turnSecret, err = readTURNSecret(c.TURN.SecretFile)
	errs = append(errs, settingError("turn.secret_file", err))

	f.objectives, err = config.LoadObjectives(c.Admin.ObjectivesFile)
	errs = append(errs, settingError("admin.objectives_file", err))
	f.probeRoots, err = readRoots(c.Probes.CAFile)
	errs = append(errs, settingError("probes.ca_file", err))

	return f, errors.Join(errs...)
}

// settingError prefixes an error with the key of the setting that caused it. It returns nil if err is nil.
func settingError(key string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", key, err)
}

// readOptionalFile returns the text of a file without surrounding white space, or "" if file is "".
func readOptionalFile(file string) (string, error) {
	if file == "" {
		return "", nil
	}
	text, err := textfile.Read(file)
	return strings.TrimSpace(string(text)), err
}
