package status

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

func TestSendHookIsMissingOnlyWhereANodeSaysSo(t *testing.T) {
	yes, no := new(true), new(false)
	for name, c := range map[string]struct {
		first, second, remote *bool
		want                  []string
	}{
		"no hooks":                        {no, no, no, nil},
		"hooks everywhere":                {yes, yes, yes, nil},
		"this region":                     {no, no, yes, []string{"aa"}},
		"another region":                  {yes, yes, no, []string{"bb"}},
		"one node":                        {yes, no, nil, []string{"aa-2"}},
		"earlier versions and a hook":     {yes, nil, nil, nil},
		"earlier versions and no hook":    {no, nil, nil, nil},
		"one node and an earlier version": {no, nil, yes, []string{"aa-1"}},
	} {
		s := &admin.Status{Name: "aa", Links: []admin.LinkStatus{{Region: "bb", HasSendHook: c.remote}}}
		s.Nodes = []report.Node{
			{Name: "aa-1", Ready: true, HasSendHook: c.first},
			{Name: "aa-2", Ready: true, HasSendHook: c.second},
		}

		var places []string
		for _, p := range Problems(s) {
			places = append(places, p.Where)
		}
		require.Equal(t, c.want, places, name)
	}
}
