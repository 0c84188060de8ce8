package status

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/condition"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// maxBacklogAge is how long rows may wait for the database or an export target before that is reported.
	maxBacklogAge = time.Minute
	// maxWidth is the maximum width of a line, in columns.
	maxWidth = 120
)

// Problem is a paragraph under ATTENTION.
type Problem struct{ Where, What string }

// problemList has conditions whose subject says where the problem is.
type problemList []condition.Condition

func (l *problemList) add(kind, where, format string, args ...any) {
	*l = append(*l, condition.Condition{Kind: kind, Subject: where, Text: fmt.Sprintf(format, args...)})
}

func (l *problemList) problems() (all []Problem) {
	for _, c := range *l {
		all = append(all, Problem{c.Subject, c.Text})
	}
	return all
}

// Problems returns the Conditions of a region for printing.
func Problems(s *admin.Status) []Problem {
	l := problemList(Conditions(s))
	return l.problems()
}

// Conditions returns the problems of a region, with their remedies: conflicts first, then the nodes, the commit log and
// the links. It has those that the nodes report, and those that follow from their measurements.
func Conditions(s *admin.Status) []condition.Condition {
	if s.IsRemoved { // nothing else would be worth fixing
		return []condition.Condition{{Kind: "removed_region", Subject: s.Name, Text: shard.ErrRemoved.Error()}}
	}

	var l problemList
	l.addConflicts(s)
	l.addDrains(s)
	l.addRemoved(s)
	for _, n := range s.Nodes {
		if isCopying(s, n.Name) {
			n.Search = nil
		}
		l.addNode(n)
	}

	l.addReported(s)
	l.addNodeLoss(s)
	for _, shard := range s.Shards {
		l.addShard(s, shard)
	}
	if s.Placement != nil {
		l.addPlacement(s)
	} else {
		l.addVoters(s)
	}

	l.addStorage(s)
	l.addOutsideZone(s)
	l.addEncryption(s.Encryption)
	l.addLinks(s)
	l.addBackfill(s)
	l.addConfiguration(s)
	l.addHomes(s)
	l.addErasures(s.Erasures)
	l.addSignUp(s.SignUp)
	l.addNameMatching(s.MatchesNamesUntil)
	l.addUpgrade(s)
	l.addOlderRegions(s)

	return l
}

func (l *problemList) addNode(n report.Node) {
	if n.Search != nil && n.Search.Why != "" {
		l.add("search", n.Name, "search index is out of date: %s", n.Search.Why)
	}
	if p := n.Purge; p.IsOverdue() {
		l.add("purge", n.Name, "deleted content has been on disk for %v, longer than log.purge_within (%v): %s",
			time.Duration(p.PendingSeconds)*time.Second, time.Duration(p.WithinSeconds)*time.Second,
			cmp.Or(p.Why, "the purge has not finished yet"))
	}

	if !n.Ready {
		l.add("not_ready", n.Name, "not ready: %s", n.Why)
	}
	if n.Damaged {
		l.add("not_ready", n.Name, `has stopped because its commit log is damaged. Its error names the file: `+
			`see "Damaged disks" in the manual`)
	}
	if n.KeepsRestarting() {
		l.add("crashes", n.Name, "keeps restarting: it has crashed or was killed %d times in %.0f minutes. "+
			"Check its log, and whether it ran out of memory", n.RecentCrashes, report.CrashWindow.Minutes())
	}
	if m := n.Memory; m.IsLow() {
		l.add("memory", n.Name,
			"is low on memory, with %s of %s in use: add memory or nodes", size(m.Live), size(m.Limit))
	}

	if n.Disk != nil {
		l.addDisk(n.Name, n.Disk)
	}

	for _, c := range n.Certificates {
		if !c.IsRenewalOverdue(time.Now()) {
			continue
		}
		when := fmt.Sprintf("expires in %d days, on %s", c.Days, c.Ends.Format(time.DateOnly))
		if c.Ends.Before(time.Now()) {
			when = "expired on " + c.Ends.Format(time.DateOnly)
		}
		l.add("certificate", n.Name, "%s certificate %s: replace its files", c.Setting, when)
	}

	if c := n.Clock; c != nil && math.Abs(c.AheadMS)-c.DoubtMS > float64(clock.MaxOffset.Milliseconds())/2 {
		l.add("clock", n.Name, "clock is off by %s from the majority; beyond %s the node stops serving: check NTP",
			clockCell(c), clock.MaxOffset)
	}
}

func (l *problemList) addDisk(node string, d *report.Disk) {
	if d.Damage != "" {
		l.add("disk", node, "%s", d.Damage)
	}
	if d.Free < d.Reserve {
		l.add("disk", node,
			"disk has %s free, less than the reserve of %s: free up space", size(d.Free), size(d.Reserve))
	}

	const remedy = "Check its I/O limits and what else uses it"
	switch {
	case d.Hung:
		l.add("disk", node, "disk has not responded for %s. Check the volume and the kernel's log: "+
			"the node returns by itself when the disk does", seconds(float64(d.WaitMS)/1000))
	case d.SlowPercent > 0:
		l.add("disk", node, "disk is slow: %d%% of recent writes took over 100 ms. "+remedy, d.SlowPercent)
	case d.WaitMS > 0:
		l.add("disk", node, "disk is slow: writes wait %d ms on average. "+remedy, d.WaitMS)
	}
}

func (l *problemList) addShard(s *admin.Status, shard report.Shard) {
	const unavailable = "no leader: the shard is unavailable until a majority of its voters is up and connected"
	where := shardName(shard)
	switch {
	case shard.Leader != "":
	case shard.HasMajority() && hasHungVoter(s, shard):
		l.add("no_leader", where, "no leader: the shard needs a majority of voters whose disks respond")
	case shard.HasMajority():
		l.add("no_leader", where, "no leader: an election is in progress. If it takes more than a few seconds, "+
			"check the voters' logs and the network between them")
	case slices.ContainsFunc(s.Nodes, func(n report.Node) bool { return n.Damaged }):
		l.add("no_leader", where, unavailable+". Start the voters that are down. If too few can start, "+
			"recover the region with the data of all voters, including the damaged ones")
	case s.Placement != nil: // a recovery combines the shards of all voters
		l.add("no_leader", where,
			unavailable+". Start the voters that are down. If their disks are lost, recover the region")
	case len(shard.MostComplete) > 0:
		l.add("no_leader", where, unavailable+". Start the voters that are down. If their disks are lost, "+
			"recover the region from %s, which has the most complete commit log",
			strings.Join(shard.MostComplete, " or "))
	default:
		l.add("no_leader", where, unavailable)
	}

	if shard.Rollback != "" {
		l.add("rolled_back", where,
			"%s. The region is out of service until you stop its nodes and start a voter with --recover",
			shard.Rollback)
		return
	}

	if b := shard.Backlog; isStuck(b) {
		l.add("database_behind", where, "%s (%s) waiting for the database for %s%s",
			rowCount(b.Rows), size(b.Bytes), seconds(b.Seconds), because(b.Why))
	}
	if b := shard.Backlog; b != nil {
		if b.Missing > 0 {
			l.add("content_missing", where,
				"events whose content is missing from the database and from all regions: %d. "+
					"Restore a newer dump, or accept the loss", b.Missing)
		}
		for _, why := range b.UnrestoredWhy {
			l.add("not_restored", where, "not restored from the database: %s", why)
		}
		if listed := uint64(len(b.UnrestoredWhy)); b.Unrestored > listed {
			l.add("not_restored", where, "not restored from the database: %d more, which the log of %s names",
				b.Unrestored-listed, shard.Leader)
		}
	}
}

// hasHungVoter reports whether the disk of one of a shard's voters hangs.
func hasHungVoter(s *admin.Status, shard report.Shard) bool {
	return slices.ContainsFunc(s.Nodes, func(n report.Node) bool {
		isNode := func(v report.Voter) bool { return v.Name == n.Name }
		return n.Disk != nil && n.Disk.Hung && slices.ContainsFunc(shard.Voters, isNode)
	})
}

// isStuck reports whether a shard's rows are not reaching the database. b may be nil.
func isStuck(b *report.Backlog) bool {
	return b != nil && (b.Why != "" || b.Seconds > maxBacklogAge.Seconds())
}

// addVoters adds shards whose voters differ, and a region that depends on a single voter.
func (l *problemList) addVoters(s *admin.Status) {
	names := func(shard report.Shard) (names []string) {
		for _, v := range shard.Voters {
			names = append(names, v.Name)
		}
		return names
	}

	for _, shard := range s.Shards {
		if first := names(s.Shards[0]); !slices.Equal(names(shard), first) {
			l.add("voters", shardName(shard),
				"voters differ from those of shard %d (%s): if no change is in progress, "+
					"repeat the last parley admin voters --add or --remove",
				s.Shards[0].Number, strings.Join(first, ", "))
		}
	}

	for _, shard := range s.Shards {
		if only := onlyVoter(s, shard); only != "" {
			l.add("only_voter", only,
				"the only voter: if it stops, so does the region. Add more with parley admin voters --add")
			return
		}
	}
}

// addStorage adds the problems with the database, zones, backups and export targets.
func (l *problemList) addStorage(s *admin.Status) {
	hasDatabase := slices.ContainsFunc(s.Shards, func(shard report.Shard) bool { return shard.Backlog != nil })
	for _, shard := range s.Shards {
		if hasDatabase && shard.Leader != "" && shard.Backlog == nil {
			l.add("configuration", shardName(shard), "its leader, %s, is not writing to the database: "+
				"if this persists, set store.url on that node too", shard.Leader)
		}
	}

	for _, p := range s.Residency {
		l.add("residency", "zone "+p.Zone, "%s. %s", p.Why, p.Effect)
	}
	l.addBackup(s.Backup)

	for _, x := range s.Exports {
		switch {
		case x.Why == "" && x.Seconds <= maxBacklogAge.Seconds():
		case x.Rows > 0:
			l.add("export", x.Target, "%s waiting for this export target for %s%s",
				rowCount(x.Rows), seconds(x.Seconds), because(x.Why))
		default:
			l.add("export", x.Target, "its events are waiting in the commit log%s", because(x.Why))
		}
	}
}

func (l *problemList) addLinks(s *admin.Status) {
	for _, link := range s.Links {
		isDueToLoss := l.addLinkLoss(s, link)
		if link.Why != "" {
			l.add("link", link.Region, "%s", link.Why)
		} else if link.Congested && !isDueToLoss {
			l.add("link", link.Region, "the link is congested, so messages arrive late: if this lasts, add bandwidth")
		} else if link.NotProbed != "" {
			l.add("not_probed", link.Region, "not probed: %s", link.NotProbed)
		}

		if link.DropsLargePackets {
			l.add("packet_loss", link.Region,
				"the direct link drops large packets: check the MTU of tunnels on the way")
		}
		if link.Via != "" {
			l.add("link", link.Region,
				"the direct link is down or slow, so traffic takes a detour via %s: check the network",
				link.Via)
		}
	}
}

// addHomes adds regions whose users are served elsewhere.
func (l *problemList) addHomes(s *admin.Status) {
	if s.ServedBy != "" && !s.IsServedForDrain {
		l.add("failover", s.Name,
			"its users are served by %s until you run parley admin failover --back there", s.ServedBy)
	}
	if s.NewUsersHome != "" && !slices.Contains(s.Retired, s.Name) {
		l.add("redirected_users", s.Name,
			"its new users are assigned to %s until you run parley admin rehome --from %s --to %[2]s",
			s.NewUsersHome, s.Name)
	}

	for _, f := range s.Failovers {
		isDrained := slices.ContainsFunc(s.Drains, func(d admin.DrainStatus) bool { return d.Region == f.Region })
		if f.Active && f.Held {
			l.add("failover", f.Region, "its users are served here until you run parley admin failover --back")
		} else if f.Active && !isDrained {
			l.add("failover", f.Region, "its users are served here because it is unreachable or has not caught up: "+
				"start its nodes or repair the link")
		}
	}
}

// addUpgrade adds an upgrade that is not finalized, or only in some shards.
func (l *problemList) addUpgrade(s *admin.Status) {
	var oldest, newest, possible uint32
	for _, shard := range s.Shards {
		if f := shard.Format; f != nil {
			oldest = min(cmp.Or(oldest, f.InUse), f.InUse)
			newest, possible = max(newest, f.InUse), max(possible, f.Possible)
		}
	}

	switch {
	case oldest < newest:
		l.add("upgrade", "upgrade", "some shards use entry version %d, so no voter can be rolled back. "+
			"The others will follow once they have a leader and all voters run the new version", newest)
	case possible > newest:
		l.add("upgrade", "upgrade", "the commit log uses entry version %d and can use version %d: "+
			"run parley admin finalize-upgrade once you no longer need to roll back", newest, possible)
	}
}

func shardName(shard report.Shard) string { return fmt.Sprint("shard ", shard.Number) }

func seconds(s float64) time.Duration {
	return time.Duration(s * float64(time.Second)).Round(time.Second)
}

// because returns a reason as the end of a sentence, or "" if there is none.
func because(why string) string {
	if why == "" {
		return ""
	}
	return ": " + why
}

// PrintProblems prints a paragraph for each problem.
func PrintProblems(out io.Writer, all []Problem) error {
	if len(all) == 0 {
		return nil
	}

	indent := 0
	for _, p := range all {
		indent = max(indent, len(p.Where)+3)
	}

	var text strings.Builder
	text.WriteString("\nATTENTION\n")
	for _, p := range all {
		fmt.Fprintf(&text, "%-*s", indent, p.Where)
		column := indent
		for i, word := range strings.Fields(p.What) {
			switch {
			case i == 0:
			case column+1+len(word) > maxWidth:
				text.WriteString("\n" + strings.Repeat(" ", indent))
				column = indent
			default:
				text.WriteByte(' ')
				column++
			}
			text.WriteString(word)
			column += len(word)
		}
		text.WriteByte('\n')
	}

	_, err := io.WriteString(out, text.String())
	return err
}
