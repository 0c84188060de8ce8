package status

import (
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog"
)

// jsonFields adds the names of all fields of a type's JSON.
func jsonFields(t reflect.Type, names map[string]bool) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice:
		jsonFields(t.Elem(), names)
	case reflect.Struct:
		for f := range t.Fields() {
			if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
				names[name] = true
			}
			jsonFields(f.Type, names)
		}
	}
}

func TestManualHasAllFieldsOfTheStatus(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile("../../../docs/reference/status.md")
	require.NoError(t, err)
	_, table, _ := strings.Cut(string(manual), "\n## Status\n")
	table, _, _ = strings.Cut(table, "\n## ")
	names := make(map[string]bool)
	jsonFields(reflect.TypeFor[admin.Status](), names)
	require.Contains(t, names, "failed_notifications")
	for name := range names {
		require.Regexp(t, "[`.]"+name+"(\\[\\])?`", table, "the table of --json lacks a field")
	}
}

func TestStatusGateLetsTheNextNodeBeRestarted(t *testing.T) {
	lag := func(entries uint64) *uint64 { return &entries }
	for _, test := range []struct {
		name   string
		asked  string
		ready  bool
		behind *uint64
		want   string // "" for no error
		noVote bool
	}{
		{"caught up", "us-east-2", true, lag(maxLag), "", false},
		{"voter behind", "us-east-2", true, lag(maxLag + 1), "us-east-2 is 101 entries behind on shard 3", false},
		{"voter that cannot tell", "us-east-2", true, nil, "us-east-2 does not know how far behind it is on shard 3", false},
		{"another voter behind", "us-east-1", true, lag(9000), "", false},
		{"not ready", "us-east-2", false, lag(0), "us-east-2 is not ready: no leader", false},
		{"unknown node", "us-east-9", true, lag(0), "us-east-9 is not ready: the node is missing from its own list of the region's nodes", false},
		{"voter that lost its log", "us-east-2", true, lag(77), "us-east-2 cannot vote: it is catching up after being added as a voter, or is being removed", true},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := admin.Status{Asked: test.asked, Region: report.Region{
				Nodes:  []report.Node{{Name: "us-east-1", Ready: true}, {Name: "us-east-2", Ready: test.ready, Why: "no leader", NoVote: test.noVote}},
				Shards: []report.Shard{{Number: 3, Voters: []report.Voter{{Name: "us-east-1", Behind: lag(0)}, {Name: "us-east-2", Behind: test.behind}}}},
			}}
			if test.want == "" {
				require.NoError(t, CheckCaughtUp(&s))
			} else {
				require.EqualError(t, CheckCaughtUp(&s), test.want)
			}
		})
	}
}

func TestStatusReportsMissingVoters(t *testing.T) {
	none := uint64(0)
	voters := func(names ...string) (all []report.Voter) {
		for _, name := range names {
			all = append(all, report.Voter{Name: name, Behind: &none})
		}
		return all
	}
	s := admin.Status{Asked: "us-east-2", ConfiguredVoters: 3, Region: report.Region{
		Nodes:  []report.Node{{Name: "us-east-1", Ready: true}, {Name: "us-east-2", Ready: true}},
		Shards: []report.Shard{{Leader: "us-east-1", Voters: voters("us-east-1")}, {Number: 1, Leader: "us-east-1", Voters: voters("us-east-1")}},
	}}
	only := Problem{"us-east-1", "the only voter: if it stops, so does the region. Add more with parley admin voters --add"}
	require.Equal(t, []Problem{only}, Problems(&s))
	require.ErrorContains(t, CheckCaughtUp(&s), "us-east-1 is the only voter")
	s.Asked = "us-east-1"
	require.NoError(t, CheckCaughtUp(&s), "the others can be restarted")
	s.Asked, s.ConfiguredVoters = "us-east-2", 1
	require.NoError(t, CheckCaughtUp(&s), "it was configured so")

	s.Shards[0].Voters, s.Shards[1].Voters = voters("us-east-1", "us-east-2"), voters("us-east-1", "us-east-2", "us-east-3")
	require.Equal(t, []Problem{{"shard 1", "voters differ from those of shard 0 (us-east-1, us-east-2): if no change is in progress, repeat the last parley admin voters --add or --remove"}}, Problems(&s))
}

func TestStatusOffersNoRollbackOnceAShardIsFinalized(t *testing.T) {
	s := admin.Status{Region: report.Region{Shards: []report.Shard{
		{Leader: "a", Format: &commitlog.Format{InUse: 2, Possible: 3}}, {Number: 1, Leader: "a", Format: &commitlog.Format{InUse: 3, Possible: 3}},
	}}}
	require.Len(t, Problems(&s), 1)
	require.Contains(t, Problems(&s)[0].What, "some shards use entry version 3, so no voter can be rolled back")
}

// endsIn returns a certificate that expires in some days.
func endsIn(setting string, days int) report.Certificate {
	return report.Certificate{Setting: setting, Days: days, Ends: time.Now().AddDate(0, 0, days).UTC()}
}

func TestStatusAcceptsAShortLivedCertificate(t *testing.T) {
	week := endsIn("peer.tls", 4)
	week.Starts = week.Ends.AddDate(0, 0, -7)
	require.Empty(t, nodeProblems(report.Node{Ready: true, Certificates: []report.Certificate{week}}))
}

func TestStatusListsWhatNeedsAttention(t *testing.T) {
	behind, lag, none := uint64(14), uint64(0), uint64(0)
	good := func(name string) report.Node {
		return report.Node{
			Name: name, Role: "voter", Version: "v0.2.0", Ready: true, Sessions: 212, Ring: 0.33, Disk: &report.Disk{Free: 61 << 30, Reserve: 1 << 30},
			Clock: &report.Clock{AheadMS: -0.2, DoubtMS: 0.3}, Certificates: []report.Certificate{endsIn("peer.tls", 1800), endsIn("edge.tls", 74)},
		}
	}
	start := time.Now()
	s := admin.Status{Name: "us-east", Asked: "us-east-1", Region: report.Region{
		Nodes: []report.Node{good("us-east-1"), good("us-east-2")},
		Shards: []report.Shard{{
			Leader: "us-east-1", Voters: []report.Voter{{Name: "us-east-1", Behind: &none}, {Name: "us-east-2", Behind: &behind}},
			Format: &commitlog.Format{InUse: 3, Possible: 3}, Backlog: &report.Backlog{Rows: 2, Bytes: 100, Seconds: 0.1},
		}},
		Backup: &report.Backup{Node: "us-east-1", Name: "us-east-20260302T091407Z", Began: &start, Bytes: 900 << 20, Every: 3600},
	}, Links: []admin.LinkStatus{{Region: "eu-west", Node: "eu-west-1", RoundTripMS: 80, LagRows: &lag}}}
	print := func() string {
		t.Helper()
		var text strings.Builder
		require.NoError(t, Print(&text, &s))
		for line := range strings.Lines(text.String()) {
			require.LessOrEqual(t, len(line), maxWidth+1, line)
		}
		return text.String()
	}
	require.Equal(t, `us-east, as seen by us-east-1

NODE        ROLE    SESSIONS   RING   DISK       RESERVE   CLOCK   CERTS   VERSION   STATE
us-east-1   voter   212        33 %   61.0 GiB   1.0 GiB   0 ms    74 d    v0.2.0    ready
us-east-2   voter   212        33 %   61.0 GiB   1.0 GiB   0 ms    74 d    v0.2.0    ready

SHARD   LEADER      ENTRIES   DATABASE   VOTERS
0       us-east-1   v3        2 rows     us-east-1, us-east-2 (14 behind)

LATEST BACKUP              SIZE      SCHEDULER   STATE
us-east-20260302T091407Z   900 MiB   us-east-1   ready

LINK TO   PEER        ROUND TRIP   LAG      STATE
eu-west   eu-west-1   80 ms        0 rows   ready
`, print())

	one, two := &s.Nodes[0], &s.Nodes[1]
	one.Disk.SlowPercent = 37
	one.Disk.Free, one.Certificates[1], one.Clock = 300<<20, endsIn("edge.tls", 12), &report.Clock{AheadMS: 400, DoubtMS: 1}
	two.Certificates[0], two.Ready, two.Why = endsIn("peer.tls", -1), false, strings.Repeat("a long reason ", 20)
	one.Version = "v1.1.0-20270101085712-e5e7fac39c7d"
	two.Version = "v0.0.0-20261223231122-6d7afea0c1b2"
	s.Shards[0].Leader, s.Shards[0].Format.InUse = "", 2
	s.Shards[0].Backlog = &report.Backlog{Rows: 1200, Bytes: 3 << 20, Seconds: 90, Why: "connection refused"}
	s.Shards = append(s.Shards, report.Shard{Number: 1, Leader: "us-east-2", Voters: s.Shards[0].Voters})
	start = start.Add(-2 * time.Hour)
	s.Backup.Why = "the bucket is gone"
	s.Backup.Unrelated = []report.UnrelatedBackups{{Count: 2, Latest: "us-east-20260101T000000Z", Why: "no key"}}
	s.Links[0] = admin.LinkStatus{Region: "eu-west", Why: "no node answers"}
	text := strings.Join(strings.Fields(print()), " ")
	for _, want := range []string{
		" v1.1.0-e5e7fac39c7d ready", " 6d7afea0c1b2 NOT READY", "0 NONE v2 (v3) 1200 rows", "ATTENTION",
		"us-east-1 disk has 300 MiB free, less than the reserve of 1.0 GiB",
		"us-east-1 disk is slow: 37% of recent writes", "us-east-1 edge.tls certificate expires in 12 days", "us-east-1 clock is off by +400 ms from the majority",
		"us-east-2 not ready: a long reason", "us-east-2 peer.tls certificate expired on ",
		"shard 1 its leader, us-east-2, is not writing to the database", "shard 0 no leader", "shard 0 1200 rows (3 MiB) waiting for the database for 1m30s: connection refused",
		"us-east-1 LATE", "backup the latest backup failed and will be retried: the bucket is gone",
		"backup.to has 2 backups of an unknown commit log, up to us-east-20260101T000000Z: no key",
		"eu-west no node answers", "can use version 3: run parley admin finalize-upgrade",
	} {
		require.Contains(t, text, want)
	}
}

func TestStatusListsAnOverduePurge(t *testing.T) {
	t.Parallel()
	n := report.Node{Ready: true, Purge: &report.Purge{PendingSeconds: 3600, WithinSeconds: 86400, Why: "shard 1: no space"}}
	require.Empty(t, nodeProblems(n))
	n.Purge.PendingSeconds = 90000
	require.Equal(t, []string{
		"deleted content has been on disk for 25h0m0s, longer than log.purge_within (24h0m0s): shard 1: no space",
	}, nodeProblems(n))
}

func TestStatusNamesADiskWhoseWritesHaveNotFinished(t *testing.T) {
	t.Parallel()
	for want, disk := range map[string]report.Disk{
		"disk has not responded for 1m5s.":             {Hung: true, WaitMS: 65_200, SlowPercent: 3},
		"disk is slow: writes wait 250 ms on average.": {WaitMS: 250},
	} {
		problems := nodeProblems(report.Node{Ready: true, Disk: &disk})
		require.Len(t, problems, 1)
		require.Contains(t, problems[0], want)
	}
}

// nodeProblems returns the texts of a node's problems.
func nodeProblems(n report.Node) (texts []string) {
	var l problemList
	l.addNode(n)
	for _, p := range l.problems() {
		texts = append(texts, p.What)
	}
	return texts
}
