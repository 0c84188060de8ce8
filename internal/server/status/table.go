package status

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/version"
)

// Print prints a status in the layout that suits its number of regions.
func Print(out io.Writer, s *admin.Status) error {
	if len(s.Links)+1 > maxFewRegions {
		return printCompact(out, s)
	}
	return PrintAll(out, s)
}

// PrintAll prints the tables with a row for each link, and then each problem.
func PrintAll(out io.Writer, s *admin.Status) error {
	if _, err := fmt.Fprintln(out, heading(s)); err != nil {
		return err
	}
	if err := printTables(out, s, separateLinks(s.Links)); err != nil {
		return err
	}
	return PrintProblems(out, Problems(s))
}

func heading(s *admin.Status) string { return s.Name + ", as seen by " + s.Asked }

func printTables(out io.Writer, s *admin.Status, links []linkGroup) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprint(w, "\nNODE\tROLE\tSESSIONS\tRING\tDISK\tRESERVE\tCLOCK\tCERTS\tVERSION\tSTATE\n")
	for _, n := range s.Nodes {
		state, free, reserve := "ready", "-", "-"
		if !n.Ready {
			state = "NOT READY"
		}
		if n.Disk != nil {
			free, reserve = size(n.Disk.Free), size(n.Disk.Reserve)
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%.0f %%\t%s\t%s\t%s\t%s\t%s\t%s\n", // scripts count the fields
			n.Name, cmp.Or(n.Role, "-"), n.Sessions, 100*n.Ring, free, reserve,
			clockCell(n.Clock), certificatesCell(n.Certificates), cmp.Or(version.Short(n.Version), "-"), state)
	}

	printShards(w, s)
	PrintPlacement(w, s.Placement)
	printBackup(w, s)
	printEncryption(w, s.Encryption)
	printExports(w, s)
	printSearch(w, s)
	printBackfill(w, s)
	printLinks(w, links)
	printStandby(w, s)
	printSignUp(w, s.SignUp)
	printMisrouted(w, s)

	return w.Flush()
}

func printShards(w io.Writer, s *admin.Status) {
	fmt.Fprint(w, "\nSHARD\tLEADER\tENTRIES\tDATABASE\tVOTERS\n")
	for _, shard := range s.Shards {
		voters := make([]string, len(shard.Voters))
		for i, v := range shard.Voters {
			voters[i] = v.Name
			switch {
			case v.Behind == nil:
				voters[i] += " (?)"
			case v.NoVote && s.Placement != nil:
				voters[i] += " (catching up)"
			case *v.Behind > 0:
				voters[i] += fmt.Sprintf(" (%d behind)", *v.Behind)
			}
		}

		format, rows := "-", "-"
		if f := shard.Format; f != nil {
			format = fmt.Sprint("v", f.InUse)
			if f.Possible > f.InUse {
				format += fmt.Sprintf(" (v%d)", f.Possible)
			}
		}
		if shard.Backlog != nil {
			rows = rowCount(shard.Backlog.Rows)
		}

		fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\n",
			shard.Number, cmp.Or(shard.Leader, "NONE"), format, rows, strings.Join(voters, ", "))
	}
}

func printBackup(w io.Writer, s *admin.Status) {
	b := s.Backup
	if b == nil {
		return
	}

	name, bytes, state := "-", "-", "ready"
	if b.Began != nil {
		name, bytes = b.Name, size(b.Bytes)
	}
	switch {
	case b.Late(time.Now()):
		state = "LATE"
	case b.Why != "":
		state = "FAILED"
	}

	fmt.Fprintf(w, "\nLATEST BACKUP\tSIZE\tSCHEDULER\tSTATE\n%s\t%s\t%s\t%s\n", name, bytes, b.Node, state)
}

func printExports(w io.Writer, s *admin.Status) {
	if len(s.Exports) > 0 {
		fmt.Fprint(w, "\nEXPORT TO\tLAG\tSTATE\n")
	}
	for _, x := range s.Exports {
		state := "ready"
		if x.Why != "" {
			state = "NOT READY"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", x.Target, rowCount(x.Rows), state)
	}
}

func printSearch(w io.Writer, s *admin.Status) {
	isFirst := true
	for _, n := range s.Nodes {
		if n.Search == nil {
			continue
		}
		if isFirst {
			fmt.Fprint(w, "\nSEARCH INDEX\tMESSAGES\tSIZE\tLAG\tSTATE\n")
			isFirst = false
		}

		state := "ready"
		switch {
		case isCopying(s, n.Name):
			state = "receiving a shard"
		case n.Search.Why != "":
			state = "NOT READY"
		case n.Search.Built < 1:
			state = fmt.Sprintf("%.0f%% built", 100*n.Search.Built)
		}

		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\n",
			n.Name, n.Search.Messages, size(n.Search.Bytes), rowCount(n.Search.MissingRows), state)
	}
}

func printLinks(w io.Writer, rows []linkGroup) {
	// Scripts read this table, so it has the column PATH only during a detour, and always ends with LAG and STATE.
	hasDetour := slices.ContainsFunc(rows, func(links linkGroup) bool { return links[0].Via != "" })
	printRow := func(region, node, trip, path, lag, state string) {
		if hasDetour {
			trip += "\t" + path
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", region, node, trip, lag, state)
	}

	if len(rows) > 0 {
		printRow("\nLINK TO", "PEER", "ROUND TRIP", "PATH", "LAG", "STATE")
	}
	for _, links := range rows {
		var trips, lags []uint64
		for _, l := range links {
			if l.Node != "" {
				trips = append(trips, uint64(math.RoundToEven(l.RoundTripMS)))
			}
			if l.LagRows != nil {
				lags = append(lags, *l.LagRows)
			}
		}

		first := links[0]
		region, node, path, state := first.Region, cmp.Or(first.Node, "-"), "direct", "ready"
		if len(links) > 1 {
			region, node = fmt.Sprint(len(links), " regions"), "-"
		}
		if first.Via != "" {
			path = "via " + first.Via
		}
		if first.IsDown() {
			state = "NOT READY"
		}

		trip := rangeCell(trips, func(ms uint64) string { return fmt.Sprint(ms, " ms") })
		printRow(region, node, trip, path, rangeCell(lags, rowCount), state)
	}
}

// rangeCell formats the smallest and the largest of some values. withUnit formats one value.
func rangeCell(values []uint64, withUnit func(uint64) string) string {
	if len(values) == 0 {
		return "-"
	}
	least, most := slices.Min(values), slices.Max(values)
	if least == most {
		return withUnit(most)
	}
	return fmt.Sprint(least, " to ", withUnit(most))
}

func printStandby(w io.Writer, s *admin.Status) {
	if p := s.Standby; p != nil {
		users := cmp.Or(p.Why, fmt.Sprintf("%d of %d", p.Prepared, p.Users))
		fmt.Fprintf(w, "\nSTANDBY\tUSERS\tHISTORY\n%s\t%s\t%s\n", p.Region, users, describeLack(s.StandbyLacks))
	}

	if len(s.Failovers) > 0 {
		fmt.Fprint(w, "\nSTANDBY FOR\tUSERS SERVED\tSINCE\n")
	}
	for _, f := range s.Failovers {
		at := "at home"
		if f.Active {
			at = "HERE"
		}
		if f.Held {
			at += ", held"
		} else if f.ForDrain {
			at += ", drained"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", f.Region, at, f.Since.Format(time.DateTime))
	}
}

// maxMisroutedLines is how many networks the table of misrouted clients has.
const maxMisroutedLines = 5

func printMisrouted(w io.Writer, s *admin.Status) {
	m := s.Misrouted
	if m == nil {
		return
	}
	fmt.Fprint(w, "\nMISROUTED NETWORK\tNEAREST REGION\tCLIENTS\n")
	rest := m.Clients
	for _, n := range m.Networks[:min(len(m.Networks), maxMisroutedLines)] {
		fmt.Fprintf(w, "%s\t%s\t%d\n", n.Network, n.Nearest, n.Clients)
		rest -= n.Clients
	}
	if rest > 0 {
		fmt.Fprintf(w, "other networks\t-\t%d\n", rest)
	}
}

// size formats a number of bytes.
func size(n uint64) string {
	if n < 1<<30 {
		return fmt.Sprint(n>>20, " MiB")
	}
	return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30))
}

func rowCount(n uint64) string {
	if n == 1 {
		return "1 row"
	}
	return fmt.Sprint(n, " rows")
}

// clockCell returns 0 for a clock that may be right.
func clockCell(c *report.Clock) string {
	switch {
	case c == nil:
		return "-"
	case math.Abs(c.AheadMS) <= max(c.DoubtMS, 1):
		return "0 ms"
	case math.Abs(c.AheadMS) < float64(time.Minute.Milliseconds()):
		return fmt.Sprintf("%+.0f ms", c.AheadMS)
	default:
		return fmt.Sprintf("%+.0f s", c.AheadMS/1000)
	}
}

func certificatesCell(all []report.Certificate) string {
	if len(all) == 0 {
		return "-"
	}
	days := all[0].Days
	for _, c := range all {
		days = min(days, c.Days)
	}
	return fmt.Sprint(days, " d")
}
