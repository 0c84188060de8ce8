package status

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
)

func TestStatusNamesANodeThatIsLowOnMemory(t *testing.T) {
	var l problemList
	l.addNode(report.Node{Name: "old", Ready: true})
	l.addNode(report.Node{Name: "fine", Ready: true, Memory: &report.Memory{Live: 700 << 20, Limit: 921 << 20}})
	l.addNode(report.Node{Name: "low", Ready: true, Memory: &report.Memory{Live: 800 << 20, Limit: 921 << 20}})
	require.Equal(t, []Problem{{"low", "is low on memory, with 800 MiB of 921 MiB in use: add memory or nodes"}}, l.problems())
}
