package report

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/internal/util/condition"
	"github.com/parley-chat/parley/region/commitlog"
)

func TestConditionsSurviveTheFieldsOfThePreviousRelease(t *testing.T) {
	conditions := []condition.Condition{
		RestartFails.New("", "a"), GossipFails.New("", "b"), ACMEFails.New("", "c"), WrongDatabase.New("", "d"),
		CannotStoreFiles.New("", "e"), SignInFails.New("", "f"), NotificationsFail.New("push", "g"),
		LinkIsStuck.New("bb", "h"), DatabaseUnreachable.New("", "i"), SendHookFails.New("", "j"),
		SettingsArePending.New("search, standby", ""), NamesAreUncovered.New("a.example, b.example", ""),
		ProbesFail.New("bb", "k"), RemovedRegionsRun.New("cc, dd", ""),
	}
	answer := &reportpb.Node{}
	for _, c := range conditions {
		addCondition(answer, c)
	}
	answer.Conditions = nil

	var n Node
	n.setStatus(answer)
	require.Equal(t, []string{"search", "standby"}, n.PendingSettings)
	require.Equal(t, conditions, n.AllConditions())
}

func TestNewKindOfConditionNeedsOnlyItsSource(t *testing.T) {
	r := Register(grpc.NewServer(), "a", gossip.NewSolo(gossip.Node{Name: "a"}))
	sources := Sources{Self: readySelf{}, Shards: func() []*commitlog.Shard { return nil }}
	kind := condition.Kind{Name: "fan", Text: "its fan has stopped: {cause}"}
	sources.Watch(kind.While(func() error { return errors.New("dust") }))
	r.SetSources(sources)

	want := []condition.Condition{{Kind: "fan", Text: "its fan has stopped: dust"}}
	require.Equal(t, want, r.Region(t.Context()).Nodes[0].AllConditions())
}

// readySelf is a node that serves clients, and has none.
type readySelf struct{}

func (readySelf) Ready() error  { return nil }
func (readySelf) Sessions() int { return 0 }
