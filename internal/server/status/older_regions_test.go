package status

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog"
)

func TestOnlyARegionThatIsBehindIsListedAsOlder(t *testing.T) {
	for name, c := range map[string]struct {
		link admin.LinkStatus
		want string
	}{
		"the same":       {admin.LinkStatus{Version: "v1.4.0", EntryVersion: 11}, `^\[\]$`},
		"newer":          {admin.LinkStatus{Version: "v1.5.0", EntryVersion: 12}, `^\[\]$`},
		"unknown":        {admin.LinkStatus{}, `^\[\]$`},
		"down":           {admin.LinkStatus{Why: "no response", EntryVersion: 10}, `^\[\]$`},
		"an older build": {admin.LinkStatus{Version: "v1.3.0", IsOlder: true}, `v1.3.0.*upgrade its nodes`},
		"not finalized":  {admin.LinkStatus{EntryVersion: 10}, `version 10 while aa uses 11.*finalize-upgrade there`},
	} {
		s := &admin.Status{Name: "aa", Links: []admin.LinkStatus{c.link}}
		s.Shards = []report.Shard{{Format: &commitlog.Format{InUse: 11}}}

		var l problemList
		l.addOlderRegions(s)
		require.Regexp(t, c.want, fmt.Sprint(l.problems()), name)
	}
}
