package bugreport

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
)

// statusFields declares what an archive shows of each field of a status that holds text. It keeps those that consist of
// fixed text, times, and the names and addresses of parts of the deployment.
var statusFields = map[string]rule{
	"region":                             keep,
	"node":                               keep,
	"served_by":                          keep,
	"new_users_home":                     keep,
	"conditions.kind":                    keep,
	"conditions.subject":                 keep,
	"conditions.text":                    keepSettingNames,
	"nodes.conditions.kind":              keep,
	"nodes.conditions.subject":           keep,
	"nodes.conditions.text":              keepSettingNames,
	"differences.setting":                keep,
	"differences.values.on":              keep,
	"differences.values.value":           hide,
	"unlinked.region":                    keep,
	"unlinked.linked_by":                 keep,
	"nodes.node":                         keep,
	"nodes.role":                         keep,
	"nodes.version":                      keep,
	"nodes.failed_notifications.key":     keep,
	"nodes.certificates.setting":         keep,
	"nodes.gossip_problems":              keep,
	"nodes.uncovered_names":              keep,
	"nodes.pending_settings":             keep,
	"nodes.node_loss.to":                 keep,
	"nodes.link_loss.to":                 keep,
	"nodes.stuck_links.key":              keep,
	"nodes.stuck_links":                  keepPhrases,
	"nodes.failing_probes.key":           keep,
	"nodes.failing_probes":               keepPhrases,
	"nodes.why":                          keepPhrases,
	"nodes.disk.damage":                  keepPhrases,
	"nodes.search.why":                   keepPhrases,
	"nodes.purge.why":                    keepPhrases,
	"nodes.failed_notifications":         keepPhrases,
	"nodes.certificate_problem":          keepPhrases,
	"nodes.sign_in_problem":              keepPhrases,
	"nodes.database_error":               keepPhrases,
	"nodes.database_problem":             keepPhrases,
	"nodes.files_problem":                keepPhrases,
	"nodes.send_hook_problem":            keepPhrases,
	"nodes.url":                          keepOrigin,
	"nodes.restart_problem":              keepSettingNames,
	"shards.leader":                      keep,
	"shards.voters.node":                 keep,
	"shards.most_complete":               keep,
	"shards.rollback":                    keep,
	"shards.backfill.why":                keepPhrases,
	"shards.outside_zone.first.room":     hide,
	"shards.outside_zone.first.zone":     keep,
	"shards.outside_zone.first.kept":     keepPhrases,
	"shards.backlog.why":                 keepPhrases,
	"shards.backlog.unrestored_why":      keepPhrases,
	"backup.node":                        keep,
	"backup.name":                        keep,
	"backup.unrelated.log":               keep,
	"backup.unrelated.latest":            keep,
	"backup.why":                         keepPhrases,
	"backup.unrelated.why":               keepPhrases,
	"exports.target":                     keep,
	"exports.why":                        keepPhrases,
	"placement.voters.node":              keep,
	"placement.voters.availability_zone": keep,
	"placement.move.from":                keep,
	"placement.move.to":                  keep,
	"placement.move.stage":               keep,
	"encryption.keys.state":              keep,
	"encryption.keys.missing_on":         keep,
	"encryption.stores.store":            keep,
	"encryption.waiting":                 keepPhrases,
	"encryption.stores.why":              keepPhrases,
	"misrouted.networks.nearest":         keep,
	"misrouted.networks.network":         hide,
	"commit_logs.nodes":                  keep,
	"duplicates.node":                    keep,
	"duplicates.address":                 keep,
	"duplicates.original":                keep,
	"links.region":                       keep,
	"links.node":                         keep,
	"links.via":                          keep,
	"links.version":                      keep,
	"links.why":                          keepPhrases,
	"links.not_probed":                   keepPhrases,
	"links.url":                          keepOrigin,
	"standby.region":                     keep,
	"standby.why":                        keepPhrases,
	"standby_lacks.why":                  keepPhrases,
	"drains.region":                      keep,
	"drains.by":                          hide,
	"drains.reason":                      hide,
	"retired":                            keep,
	"nodes.removed_callers":              keep,
	"failovers.region":                   keep,
	"residency.zone":                     keep,
	"residency.setting":                  keep,
	"residency.why":                      keepPhrases,
	"residency.effect":                   keepPhrases,
	"erasures.key":                       keep,
	"sign_up.regions":                    keep,
	"sign_up.waiting":                    keepPhrases,
}

// redactStatus returns a copy of a status that is safe to share.
func redactStatus(s *admin.Status) (*admin.Status, error) {
	return redact(s, "json", declaredIn(statusFields))
}

// phrases are the parts of error messages that an archive may show.
var phrases = []string{
	// Parley's own.
	"starting", "waiting for the region's voters", "no leader", "cut off", "not visible to the other nodes",
	"stopped or partitioned", "stopped or unreachable", "hung", "overloaded", "no node is responding", "no response",
	"gossip key differs", "clock", "disk", "older version", "too old", "does not support this command",
	"commit log", "database", "duplicate node", "too large", "too slow", "is damaged", "is missing",
	"not responding", "sent unchecked", "want 200 or 204", "invalid response", "DNS lookup failed",
	// From the operating system and libraries.
	"timed out", "timeout", "deadline exceeded", "canceled", "interrupt", "connection refused", "connection reset",
	"no route to host", "no such host", "broken pipe", "EOF", "TLS handshake", "certificate", "expired",
	"unknown authority", "authentication failed", "permission denied", "Access Denied", "no space left on device",
	"read-only file system", "input/output error", "no such file or directory", "too many open files",
	"cpu profiling already in use",
}

// keepPhrases reduces an error message to the known phrases in it. Unlike removing what looks private, this can't miss
// anything.
func keepPhrases(message string) string {
	found := slices.DeleteFunc(slices.Clone(phrases), func(p string) bool { return !strings.Contains(message, p) })
	slices.SortFunc(found, func(a, b string) int { return strings.Index(message, a) - strings.Index(message, b) })
	return strings.Join(append(found, redacted), ", ")
}

// listIndex matches the index in a key such as auth.keys[0].secret_file.
var listIndex = regexp.MustCompile(`\[\d+\]`)

// keepSettingNames is keepPhrases for errors of the form "key: reason", and also keeps the settings that they name.
func keepSettingNames(message string) string {
	var found []string
	for part := range strings.SplitSeq(strings.ReplaceAll(message, "; ", ": "), ": ") {
		if name := settingOf(listIndex.ReplaceAllString(part, "")); name != "" && !slices.Contains(found, name) {
			found = append(found, name)
		}
	}
	return strings.Join(append(found, keepPhrases(message)), ", ")
}

// settingOf returns the longest prefix of a dotted key that is a setting or a section of the configuration, or "".
func settingOf(key string) string {
	var known []string
	section := reflect.TypeFor[config.Config]()
	for name := range strings.SplitSeq(key, ".") {
		for section.Kind() == reflect.Pointer || section.Kind() == reflect.Slice {
			section = section.Elem()
		}
		if section.Kind() != reflect.Struct {
			break
		}

		fields := reflect.VisibleFields(section)
		i := slices.IndexFunc(fields, func(f reflect.StructField) bool {
			tag, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
			return tag != "" && tag == name
		})
		if i < 0 {
			break
		}

		known, section = append(known, name), fields[i].Type
	}

	return strings.Join(known, ".")
}
