package export

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"time"

	signed "github.com/parley-chat/parley/internal/util/webhook"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/residency"
)

// Target is a system that receives events.
type Target struct {
	Name string // the log stores the target's position under this name
	// URL is one of amqp://USER@HOST:PORT/VHOST, kafka://USER@HOST:PORT,HOST:PORT and http://HOST/PATH, or the same
	// with amqps, kafkas or https for TLS.
	URL      string
	Queue    string // of RabbitMQ; or Exchange
	Batch    bool   // each message in the queue has an array of events
	Exchange string
	Topic    string // of Kafka
	SASL     string // Kafka's mechanism, or "" for the strongest that the brokers offer
	Secret   string // the user's password, or the key that signs the requests of a webhook
	CA       string // certificates in PEM that may sign the target's certificate, or "" for the system roots
	// Place says where the target is. It gets no events of pinned rooms that it may not hold.
	Place residency.Place
}

// Check returns an error if the secret or the certificates cannot be used.
func (t Target) Check() error {
	if _, err := t.tls(); err != nil {
		return err
	}
	if strings.HasPrefix(t.scheme(), "http") {
		_, err := signed.ParseKey(t.Secret)
		return err
	}
	return nil
}

func (t Target) scheme() string {
	scheme, _, _ := strings.Cut(t.URL, "://")
	return scheme
}

// tls returns the configuration for connections with TLS.
func (t Target) tls() (*tls.Config, error) {
	cfg := &tls.Config{MinVersion: tls.VersionTLS12}
	if t.CA != "" {
		cfg.RootCAs = x509.NewCertPool()
		if !cfg.RootCAs.AppendCertsFromPEM([]byte(t.CA)) {
			return nil, errors.New("ca_file: want a PEM-encoded certificate")
		}
	}
	return cfg, nil
}

const (
	// dialTimeout bounds the time to connect to a target.
	dialTimeout = 10 * time.Second
	// confirmTimeout bounds the time until a target confirms what it was sent.
	confirmTimeout = 30 * time.Second
)

// sender is a connection to a target. One goroutine uses it.
type sender interface {
	// send returns nil once the target has confirmed all messages. A conversation's messages are sent in order,
	// each after the confirmation of the one before. After any error but a statusError, the sender must be closed.
	send(ctx context.Context, messages []*message) error
	close()
}

// connect connects to a target. name identifies the connection to the target's operators.
func (t Target) connect(ctx context.Context, name string) (sender, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()

	switch t.scheme() {
	case "amqp", "amqps":
		return connectAMQP(ctx, t, name)
	case "kafka", "kafkas":
		return connectKafka(ctx, t, name)
	case "http", "https":
		return newWebhook(t)
	}
	return nil, fmt.Errorf("URL of %s: want amqp, kafka or http", t.Name)
}

// maxWave is how many messages are sent before the target has confirmed one of them.
const maxWave = 500

// waves divides messages into parts of up to maxWave, with at most one message of a conversation in each. A target that
// refuses a message has then not accepted a later one of the same conversation.
func waves(messages []*message) [][]*message {
	var all [][]*message
	next := make(map[event.Conv]int)
	for _, m := range messages {
		n := next[m.conv]
		for n < len(all) && len(all[n]) == maxWave {
			n++
		}
		if n == len(all) {
			all = append(all, nil)
		}

		all[n] = append(all[n], m)
		next[m.conv] = n + 1
	}
	return all
}
