package bugreport

import (
	"io"

	"github.com/parley-chat/parley/config"
)

// settings declares what an archive shows of each setting that holds text. Paths are hidden because they often name a
// person's home directory.
var settings = map[string]rule{
	"region":                            keep,
	"node":                              keep,
	"data_dir":                          hide,
	"availability_zone":                 keep,
	"edge.listen":                       keep,
	"edge.advertise":                    keepOrigin,
	"edge.tls.cert_file":                hide,
	"edge.tls.key_file":                 hide,
	"edge.tls.acme.email":               hide,
	"edge.tls.acme.directory":           keepOrigin,
	"edge.tls.acme.ca_file":             hide,
	"edge.origins":                      keepOrigin,
	"edge.proxies":                      keep,
	"admin.listen":                      keep,
	"admin.objectives_file":             hide,
	"admin.credentials_file":            hide,
	"admin.read_credentials_file":       hide,
	"admin.hosts":                       keep,
	"metrics.listen":                    keep,
	"peer.listen":                       keep,
	"peer.advertise":                    keep,
	"peer.tls.ca_file":                  hide,
	"peer.tls.cert_file":                hide,
	"peer.tls.key_file":                 hide,
	"gossip.listen":                     keep,
	"gossip.advertise":                  keep,
	"gossip.join":                       keep,
	"gossip.key_file":                   hide,
	"log.voters":                        keep,
	"log.format":                        keep,
	"log.level":                         keep,
	"links":                             keep,
	"links.key":                         keep,
	"detours.via":                       keep,
	"probes.ca_file":                    hide,
	"standby":                           keep,
	"homes.closed_regions":              keep,
	"zones":                             keep,
	"zones.key":                         keep,
	"store.url":                         keepScheme,
	"store.zone":                        keep,
	"backup.to":                         keepScheme,
	"backup.zone":                       keep,
	"backup.endpoint":                   keepOrigin,
	"backup.credentials_file":           hide,
	"encryption.key_file":               hide,
	"encryption.lost_keys":              keep,
	"export.name":                       keep,
	"export.url":                        keepScheme,
	"export.queue":                      hide,
	"export.exchange":                   hide,
	"export.topic":                      hide,
	"export.sasl":                       keep,
	"export.secret_file":                hide,
	"export.ca_file":                    hide,
	"export.zone":                       keep,
	"recover.node":                      keep,
	"recover.backup":                    keepScheme,
	"recover.lost_voters":               keep,
	"files.to":                          keepScheme,
	"files.types":                       keep,
	"files.cdn_url":                     keepOrigin,
	"files.zone":                        keep,
	"files.endpoint":                    keepOrigin,
	"files.credentials_file":            hide,
	"notifications.push_key_file":       hide,
	"notifications.contact":             hide,
	"notifications.push_hosts":          keep,
	"notifications.smtp.url":            keepScheme,
	"notifications.smtp.secret_file":    hide,
	"notifications.smtp.from":           hide,
	"notifications.webhook.url":         keepScheme,
	"notifications.webhook.secret_file": hide,
	"send_hook.url":                     keepScheme,
	"send_hook.secret_file":             hide,
	"send_hook.on_failure":              keep,
	"send_hook.zone":                    keep,
	"turn.listen":                       keep,
	"turn.tls_listen":                   keep,
	"turn.address":                      keep,
	"turn.nat":                          keep,
	"turn.urls":                         hide,
	"turn.secret_file":                  hide,
	"turn.allow":                        keep,
	"auth.keys.id":                      hide,
	"auth.keys.alg":                     keep,
	"auth.keys.role":                    keep,
	"auth.keys.secret_file":             hide,
	"auth.sign_in_url":                  keepOrigin,
	"auth.accounts.inviters":            keep,
	"auth.accounts.passkey_domain":      keep,
	"auth.oidc.issuer":                  keepOrigin,
	"auth.oidc.client_id":               hide,
	"auth.oidc.secret_file":             hide,
	"auth.oidc.scopes":                  hide,
	"auth.oidc.user_claim":              keep,
	"auth.oidc.audiences":               hide,
	"auth.oidc.subject_claim":           keep,
	"auth.oidc.domains":                 hide,
	"auth.oidc.groups":                  hide,
	"auth.oidc.groups_claim":            keep,
	"users.directory":                   keep,
}

// WriteConfig writes a configuration as YAML, without secrets and without anything that names a person.
func WriteConfig(w io.Writer, c *config.Config) error {
	shown, err := redact(c, "yaml", declaredIn(settings))
	if err != nil {
		return err
	}
	text, err := shown.YAML()
	if err != nil {
		return err
	}
	_, err = w.Write(text)
	return err
}
