package export

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// A conversation goes to one partition, over TLS and after the sign-in.
func TestKafkaGetsAllEventsInOrder(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	defer certified.Close()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(3, "events"), kfake.TLS(certified.TLS), kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-512", "parley", "pass word"))
	require.NoError(t, err)
	defer cluster.Close()
	r, received := newTestRegion(t), newInbox(t)
	target := Target{
		Name: "data", URL: "kafkas://parley@" + strings.Join(cluster.ListenAddrs(), ","), Topic: "events", Secret: "pass word",
		CA: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certified.Certificate().Raw})),
	}
	require.NoError(t, target.Check())
	r.SetTargets([]Target{target})
	r.begun("data")

	cfg, err := target.tls()
	require.NoError(t, err)
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.ConsumeTopics("events"), kgo.DialTLSConfig(cfg), kgo.SASL(scram.Auth{User: "parley", Pass: target.Secret}.AsSha512Mechanism()))
	require.NoError(t, err)
	consumed := make(chan struct{})
	go func() {
		defer close(consumed)
		for {
			fetched := client.PollFetches(t.Context())
			if fetched.IsClientClosed() {
				return
			}
			fetched.EachRecord(func(record *kgo.Record) {
				var e cloudEvent
				if err := json.Unmarshal(record.Value, &e); err != nil || string(record.Key) != e.Subject {
					t.Errorf("invalid record: %s", record.Value)
				}
				received.add(e)
			})
		}
	}()
	defer func() { client.Close(); <-consumed }()

	one, joined := r.room()
	two, _ := r.room()
	want := []string{joined}
	for i := range 20 {
		r.say(one, fmt.Sprint(i))
		r.say(two, fmt.Sprint(i))
		want = append(want, "message "+fmt.Sprint(i))
	}
	received.expect(one, want...)
	received.expect(two, want...)
}

// The brokers offer every mechanism, but each user has a password for only one.
func TestKafkaSignsInWithTheChosenMechanism(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "events"), kfake.EnableSASL(),
		kfake.Superuser("SCRAM-SHA-256", "parley", "secret"), kfake.Superuser("PLAIN", "chat@example.net", "secret"))
	require.NoError(t, err)
	defer cluster.Close()
	for user, mechanism := range map[string]string{
		"parley": "scram-sha-256", "chat@example.net": "plain", "chat%40example.net": "PLAIN",
	} {
		address := "kafka://" + user + "@" + cluster.ListenAddrs()[0]
		s, err := Target{URL: address, Topic: "events", Secret: "secret", SASL: mechanism}.connect(t.Context(), "test")
		require.NoError(t, err, user)
		require.NoError(t, s.send(t.Context(), []*message{{body: []byte("1")}}), user)
		s.close()
	}
}

func TestKafkaSendEndsWhenABrokerNeverConfirms(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "events"))
	require.NoError(t, err)
	defer cluster.Close()
	s, err := Target{URL: "kafka://" + cluster.ListenAddrs()[0], Topic: "events"}.connect(t.Context(), "test")
	require.NoError(t, err)
	defer s.close()
	messages := []*message{{body: []byte("1")}}
	require.NoError(t, s.send(t.Context(), messages))

	cluster.ControlKey(kmsg.Produce.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return nil, nil, true
	})
	s.(*kafkaSender).timeout = 100 * time.Millisecond
	require.ErrorContains(t, s.send(t.Context(), messages), "the brokers have not confirmed an event for 100ms")
}
