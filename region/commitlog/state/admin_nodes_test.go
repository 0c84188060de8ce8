package state

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func listNodeCommand(name, address string) *logpb.Command {
	return &logpb.Command{ListNode: &logpb.ListedNode{Name: name, Address: address}}
}

// listedNodes returns the nodes of all regions, each as "region/name=address".
func (s *testRegion) listedNodes() (all []string) {
	lists, err := s.NodeLists()
	require.NoError(s.w.t, err)
	for _, list := range lists {
		for _, n := range list.GetNodes() {
			all = append(all, list.GetRegion()+"/"+n.GetName()+"="+n.GetAddress())
		}
	}
	return all
}

func TestEveryRegionLearnsOfListedChangedAndRemovedNodes(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	for _, name := range []string{"two", "one", "three"} {
		aa.do(listNodeCommand(name, "old:1"))
	}
	bb.do(listNodeCommand("one", "other:1"))
	rs.replicateAll(true)

	aa.do(listNodeCommand("two", "new:1"))
	aa.do(listNodeCommand("three", ""))
	rs.replicateAll(true)
	for _, s := range rs.sites {
		require.Equal(t, []string{"aa/one=old:1", "aa/two=new:1", "bb/one=other:1"}, s.listedNodes(), s.region)
	}

	rows := len(aa.live)
	aa.do(listNodeCommand("two", "new:1"))
	require.Len(t, aa.live, rows, "nothing has changed")
	require.Equal(t, coded.NotFound, bb.try(listNodeCommand("two", "")), "a region changes only its own list")
}

func TestListOfNodesIsBounded(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa, long := rs.at("aa"), strings.Repeat("x", maxNodeText+1)
	for _, bad := range [][2]string{{"", "host:1"}, {long, "host:1"}, {"one", long}} {
		require.Equal(t, coded.BadRequest, aa.try(listNodeCommand(bad[0], bad[1])))
	}

	full := &logpb.NodeList{Region: "aa"}
	for i := range maxListedNodes {
		full.Nodes = append(full.Nodes, &logpb.ListedNode{Name: fmt.Sprintf("n%04d", i), Address: "host:1"})
	}
	aa.mergeRecords(full)
	require.Equal(t, coded.Conflict, aa.try(listNodeCommand("more", "host:1")))
	aa.do(listNodeCommand("n0000", "moved:1"))
	aa.do(listNodeCommand("n0001", ""))
	aa.do(listNodeCommand("more", "host:1"))
}

func TestNodesOfARemovedRegionDoNotPassToItsSuccessor(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	aa.do(listNodeCommand("old", "host:1"))
	bb.do(&logpb.Command{RecordRegion: &logpb.RegionRecord{Region: "aa", IsRemoved: true}})
	rs.replicateAll(true)
	require.Empty(t, bb.listedNodes())

	aa.do(&logpb.Command{RecordRegion: &logpb.RegionRecord{Region: "aa"}})
	rs.replicateAll(true)
	require.Empty(t, bb.listedNodes())

	aa.do(listNodeCommand("new", "host:2"))
	rs.replicateAll(true)
	require.Equal(t, []string{"aa/new=host:2"}, bb.listedNodes())
}
