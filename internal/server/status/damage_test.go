package status

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

func TestStatusAsksForTheDataOfDamagedVoters(t *testing.T) {
	s := &admin.Status{}
	s.Nodes = []report.Node{{Name: "n1", Damaged: true}}
	var l problemList
	l.addShard(s, report.Shard{Voters: []report.Voter{{Name: "n1"}}, MostComplete: []string{"n3"}})
	require.Contains(t, l.problems()[0].What, "including the damaged ones")
}
