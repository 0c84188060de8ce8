package status

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

// With many regions, a line for each link fills the terminal, and one fault shows on most of them. The compact layout
// begins with the problems, and merges the problems and the links that are alike.

const (
	// maxFewRegions is the largest number of regions that get the full layout.
	maxFewRegions = 8
	// maxAlikeLinks is how many links in the same state still get a row each.
	maxAlikeLinks = 3
	// maxUsualLag is the lag in rows above which a link stands out, as in the alert ParleyLinkBehind.
	maxUsualLag = 1000
)

func printCompact(out io.Writer, s *admin.Status) error {
	if _, err := fmt.Fprintln(out, heading(s)); err != nil {
		return err
	}
	if err := PrintProblems(out, mergedProblems(s)); err != nil {
		return err
	}
	groups := groupLinks(s.Links)
	if err := printTables(out, s, groups); err != nil || len(groups) == len(s.Links) {
		return err
	}
	_, err := fmt.Fprintln(out, "\nTo list every link, run parley status --all.")
	return err
}

// linkGroup is a row of the table of links. Its links are all ready or all not ready, and take the same path.
type linkGroup []admin.LinkStatus

// groupLinks returns the rows of the compact layout: links that are down, then detours, then those that are behind.
func groupLinks(links []admin.LinkStatus) (rows []linkGroup) {
	rank := func(l admin.LinkStatus) int {
		isLagging := l.Congested || (l.LagRows != nil && *l.LagRows > maxUsualLag)
		return slices.Index([]bool{l.IsDown(), l.Via != "", isLagging, true}, true)
	}
	compare := func(a, b admin.LinkStatus) int { return cmp.Or(rank(a)-rank(b), strings.Compare(a.Via, b.Via)) }

	for rest := slices.SortedStableFunc(slices.Values(links), compare); len(rest) > 0; {
		n := 1
		for n < len(rest) && compare(rest[0], rest[n]) == 0 {
			n++
		}

		if n > maxAlikeLinks {
			rows = append(rows, rest[:n])
		} else {
			rows = append(rows, separateLinks(rest[:n])...)
		}
		rest = rest[n:]
	}

	return rows
}

// separateLinks returns a row for each link.
func separateLinks(links linkGroup) []linkGroup { return slices.Collect(slices.Chunk(links, 1)) }

// mergedProblems returns the problems of a region, with one entry for all nodes, shards or links that have the same.
func mergedProblems(s *admin.Status) []Problem {
	var nodes, shards, regions []string
	for _, n := range s.Nodes {
		nodes = append(nodes, n.Name)
	}
	for _, shard := range s.Shards {
		shards = append(shards, shardName(shard))
	}
	for _, l := range s.Links {
		regions = append(regions, l.Region)
	}
	summed := *s
	summed.Shards = sumBacklogs(s.Shards)
	return merge(merge(merge(Problems(&summed), "nodes", nodes), "shards", shards), "links", regions)
}

// sumBacklogs gives the shards that wait for the database for the same reason their total, so that they can be merged.
func sumBacklogs(shards []report.Shard) []report.Shard {
	summed := slices.Clone(shards)
	for i, shard := range shards {
		if !isStuck(shard.Backlog) {
			continue
		}
		sum := *shard.Backlog
		for j, other := range shards {
			if b := other.Backlog; j != i && isStuck(b) && b.Why == sum.Why {
				sum.Rows, sum.Bytes, sum.Seconds = sum.Rows+b.Rows, sum.Bytes+b.Bytes, max(sum.Seconds, b.Seconds)
			}
		}
		summed[i].Backlog = &sum
	}
	return summed
}

// RegionProblems returns the problems of all regions. With many regions, it merges those that are alike.
func RegionProblems(regions []admin.RegionSummary) []Problem {
	isCompact := len(regions) > maxFewRegions
	var all []Problem
	var names []string
	for _, r := range regions {
		names = append(names, r.Region)
		if r.Error != "" {
			all = append(all, Problem{r.Region, "no response: " + r.Error})
		}

		if isCompact && r.Status != nil {
			for _, p := range mergedProblems(r.Status) {
				all = append(all, Problem{r.Region, p.Where + ": " + p.What})
			}
			continue
		}
		for _, p := range r.Problems {
			all = append(all, Problem{r.Region, p.Where + ": " + p.What})
		}
	}

	if isCompact {
		return merge(all, "regions", names)
	}
	return all
}

// merge replaces a problem that several places of one kind have with a single entry, where the first one was.
func merge(problems []Problem, kind string, places []string) (merged []Problem) {
	affected := make(map[string][]string) // by problem
	for _, p := range problems {
		if slices.Contains(places, p.Where) && !slices.Contains(affected[p.What], p.Where) {
			affected[p.What] = append(affected[p.What], p.Where)
		}
	}

	for _, p := range problems {
		some := affected[p.What]
		if len(some) > 1 && slices.Contains(some, p.Where) {
			p = Problem{fmt.Sprint(len(some), " ", kind), p.What + listPlaces(some, places)}
			if len(some) == len(places) {
				p.Where = "all " + p.Where
			}
		}
		if !slices.Contains(merged, p) {
			merged = append(merged, p)
		}
	}

	return merged
}

// listPlaces names some of all places in parentheses, or the others if that is much shorter.
func listPlaces(some, all []string) string {
	others := slices.DeleteFunc(slices.Clone(all), func(place string) bool { return slices.Contains(some, place) })
	switch {
	case len(others) == 0:
		return ""
	case 3*len(others) < len(some):
		return " (all but " + strings.Join(others, ", ") + ")"
	}
	return " (" + strings.Join(some, ", ") + ")"
}
