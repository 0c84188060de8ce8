package state

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/roster"
	"github.com/parley-chat/parley/region/event"
)

// Gossip forgets a node that has failed, but monitoring must keep looking for it. So the first shard lists the nodes of
// its region, and has the lists of all others. Only a region changes its own list, and the latest list wins.

const (
	// maxListedNodes bounds a region's list.
	maxListedNodes = 1000
	// maxNodeText bounds the name and the address of a listed node, in bytes.
	maxNodeText = 300
)

func nodeListKey(x *logpb.NodeList) []byte { return append([]byte{tableNodeList}, x.GetRegion()...) }

func checkNodeList(x *logpb.NodeList) error { return event.CheckRegion(x.GetRegion()) }

// listNode adds a node to this region's list, changes its address, or removes it.
func (t *txn) listNode(x *logpb.ListedNode) (Result, error) {
	if x.GetName() == "" || max(len(x.GetName()), len(x.GetAddress())) > maxNodeText {
		return refuse(coded.BadRequest, "node: want a name and an address of at most %d bytes", maxNodeText), nil
	}

	record := &logpb.RegionRecord{Region: t.s.region}
	if _, err := t.get(roster.Key(record), record); err != nil {
		return Result{}, err
	}
	list := &logpb.NodeList{Region: t.s.region}
	if _, err := t.get(nodeListKey(list), list); err != nil {
		return Result{}, err
	}
	if list.GetGeneration() < record.GetGeneration() { // it is that of an earlier region with this name
		list.Generation = record.GetGeneration()
		list.Nodes = nil
	}

	i, isListed := slices.BinarySearchFunc(list.GetNodes(), x, compareNodeNames)
	switch {
	case isListed && list.GetNodes()[i].GetAddress() == x.GetAddress():
		return Result{}, nil
	case isListed:
		list.Nodes = slices.Delete(list.Nodes, i, i+1)
	case x.GetAddress() == "":
		return refuse(coded.NotFound, "node: %.70q is not listed in %s", x.GetName(), t.s.region), nil
	case len(list.GetNodes()) >= maxListedNodes:
		return refuse(coded.Conflict, "%s lists %d nodes: remove those that are gone", t.s.region, maxListedNodes), nil
	}
	if x.GetAddress() != "" {
		list.Nodes = slices.Insert(list.Nodes, i, &logpb.ListedNode{Name: x.GetName(), Address: x.GetAddress()})
	}

	list.Ts = max(t.now, list.GetTs()+1)
	return Result{}, t.mergeNodeList(list)
}

func compareNodeNames(a, b *logpb.ListedNode) int { return strings.Compare(a.GetName(), b.GetName()) }

// mergeNodeList stores a list if it is later than the stored one, and writes a row for the destinations, or for all
// regions if there are none.
func (t *txn) mergeNodeList(x *logpb.NodeList, destinations ...string) error {
	old := &logpb.NodeList{}
	isKnown, err := t.get(nodeListKey(x), old)
	if err != nil {
		return err
	}

	order := cmp.Or(
		cmp.Compare(x.GetGeneration(), old.GetGeneration()),
		cmp.Compare(x.GetTs(), old.GetTs()),
		slices.CompareFunc(x.GetNodes(), old.GetNodes(), func(a, b *logpb.ListedNode) int {
			return cmp.Or(compareNodeNames(a, b), strings.Compare(a.GetAddress(), b.GetAddress()))
		}),
	)
	if isKnown && order <= 0 {
		return nil
	}
	return errors.Join(t.put(nodeListKey(x), x), t.addRow(&RecordChanged{x}, destinations...))
}

// NodeLists returns the lists of the regions that haven't been removed, sorted by region.
func (r Reader) NodeLists() (all []*logpb.NodeList, err error) {
	records, err := roster.Records(featureReader{r})
	if err != nil {
		return nil, err
	}

	err = r.scan([]byte{tableNodeList}, []byte{tableNodeList + 1}, func(_, value []byte) (bool, error) {
		x := &logpb.NodeList{}
		if err := x.UnmarshalVT(value); err != nil {
			return false, err
		}

		record := logpb.FindRegion(records, x.GetRegion())
		if !record.GetIsRemoved() && x.GetGeneration() >= record.GetGeneration() {
			all = append(all, x)
		}
		return true, nil
	})
	return all, err
}
