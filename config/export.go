package config

import (
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
)

// ExportTarget receives the region's events.
type ExportTarget struct {
	Name string `yaml:"name"` // the log stores the target's position under this name
	// URL is the address of RabbitMQ, Kafka or a webhook. Kafka can have several brokers: kafkas://user@a:9093,b:9093.
	URL        string `yaml:"url"`
	Queue      string `yaml:"queue"`    // of RabbitMQ
	Batch      bool   `yaml:"batch"`    // the messages in the queue are arrays of events
	Exchange   string `yaml:"exchange"` // of RabbitMQ, instead of a queue
	Topic      string `yaml:"topic"`    // of Kafka
	SASL       string `yaml:"sasl"`     // Kafka's mechanism; "" means the strongest that the brokers offer
	SecretFile string `yaml:"secret_file"`
	CAFile     string `yaml:"ca_file"`  // certificates that may sign the target's, instead of the system roots
	Insecure   bool   `yaml:"insecure"` // allows a target on another machine without TLS
	Zone       string `yaml:"zone"`     // the zone or region in which the target stores events
}

// checkExport checks the settings for export targets. It does not connect to them.
func (r *reader) checkExport(all []ExportTarget) {
	names := make(map[string]bool)
	for i, t := range all {
		key := fmt.Sprintf("export[%d].", i)
		if t.Name == "" {
			r.fail(key+"name", "missing: want a stable name, such as analytics")
		} else if err := CheckNode(t.Name); err != nil {
			r.fail(key+"name", "%v", err)
		} else if names[t.Name] {
			r.fail(key+"name", "%q: want a unique name for each target", t.Name)
		}
		names[t.Name] = true
		r.checkExportURL(key, t)
	}
}

func (r *reader) checkExportURL(key string, t ExportTarget) {
	const form = "want a URL such as amqps://parley@mq.example.net, " +
		"kafkas://parley@kafka.example.net:9093 or https://example.net/events"
	scheme, address, _ := strings.Cut(t.URL, "://")
	kind := strings.TrimSuffix(scheme, "s")
	if t.URL == "" {
		r.fail(key+"url", "missing: %s", form)
		return
	}

	first, rest := address, ""
	if kind == "kafka" {
		first, rest, _ = strings.Cut(address, ",")
	}
	u, err := url.Parse(scheme + "://" + first)
	if err != nil || u.Hostname() == "" || !slices.Contains([]string{"amqp", "kafka", "http"}, kind) {
		r.fail(key+"url", "%s", form) // without what may be a secret
		return
	}
	if _, set := u.User.Password(); set || (kind == "http" && u.User != nil) {
		r.fail(key+"url", "want a URL without a password: put the password in secret_file")
		return
	}

	hosts := []string{u.Hostname()}
	if kind == "kafka" {
		hosts = r.kafkaHosts(key, u, rest)
	}
	isRemote := slices.ContainsFunc(hosts, func(host string) bool { return !isLoopback(host) })
	if kind == scheme && isRemote && !t.Insecure {
		r.fail(key+"url", `remote host without TLS: want %ss, or set "insecure: true" to allow it`, scheme)
	}
	if kind == scheme && t.CAFile != "" {
		r.fail(key+"ca_file", "only valid when url uses %ss", scheme)
	}

	if needsSecret := u.User != nil || kind == "http"; needsSecret != (t.SecretFile != "") {
		r.fail(key+"secret_file",
			"want a file with the password for the user in url or a webhook's signing key; omit it if there is neither")
	}
	if t.SASL != "" && (kind != "kafka" || u.User == nil) {
		r.fail(key+"sasl", "only valid for Kafka with a user in url, such as kafkas://parley@kafka.example.net:9093")
	} else if !slices.Contains([]string{"", "plain", "scram-sha-256", "scram-sha-512"}, strings.ToLower(t.SASL)) {
		r.fail(key+"sasl", "%q: want plain, scram-sha-256 or scram-sha-512", t.SASL)
	}

	if t.Batch && t.Queue == "" {
		r.fail(key+"batch", "only valid with queue: each event published to an exchange has its own routing key")
	}
	for _, s := range []struct {
		key, value string
		isWanted   bool
	}{
		{"queue", t.Queue, kind == "amqp" && t.Exchange == ""},
		{"exchange", t.Exchange, kind == "amqp" && t.Queue == ""}, {"topic", t.Topic, kind == "kafka"},
	} {
		switch {
		case s.value != "" && !s.isWanted:
			r.fail(key+s.key, "want queue or exchange for RabbitMQ, topic for Kafka, and none of these for a webhook")
		case s.value == "" && s.isWanted && s.key != "exchange":
			r.fail(key+s.key, "missing: want the %s that receives the events", s.key)
		}
	}
}

// kafkaHosts returns the hosts of all brokers. The first one is in u.
func (r *reader) kafkaHosts(key string, u *url.URL, rest string) []string {
	hosts := []string{u.Hostname()}
	valid := u.Port() != "" && u.Path == ""
	if rest != "" {
		for broker := range strings.SplitSeq(rest, ",") {
			host, port, err := net.SplitHostPort(broker)
			hosts, valid = append(hosts, host), valid && err == nil && host != "" && port != ""
		}
	}
	if !valid {
		r.fail(key+"url", "want a comma-separated list of host:port brokers without a path; set the topic in topic")
	}
	return hosts
}
