package simulation

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSeedsDrawEveryVerbInScenariosThatCanBeRead(t *testing.T) {
	drawn, sizes := make(map[string]bool), make(map[[2]int]bool)
	for seed := range uint64(150) {
		s := Draw(seed, seed%2 == 0)
		if seed < 10 {
			require.Equal(t, s, Draw(seed, seed%2 == 0), "a seed always draws the same")
		}
		read, err := Parse(s.String())
		require.NoError(t, err, "%s", s)
		require.Equal(t, s.String(), read.String())
		sizes[[2]int{len(s.Regions), len(s.ThreeVoters)}] = true
		for _, step := range s.Steps {
			drawn[step.Verb] = true
		}
	}
	require.ElementsMatch(t, drawnVerbNames(), slices.Collect(maps.Keys(drawn)))
	require.Subset(t, slices.Collect(maps.Keys(sizes)), [][2]int{{3, 0}, {4, 0}, {5, 0}, {3, 1}, {3, 3}})
}

func TestParseNamesTheLineAndWhatItWants(t *testing.T) {
	for line, want := range map[string]string{
		"three-voters":           "line 2: three-voters: want one or more regions",
		"limit rows 1":           "want one of backfill-events, ",
		"limit feed-rows 0":      `"0": want a positive number`,
		"user ann":               "want a name and a home region",
		"isolate dd":             `unknown region "dd"`,
		"ann@dd leave tea":       `unknown region "dd"`,
		"ann@aa dance":           `unknown verb "dance": want one of say, `,
		"ann@aa add tea":         `want "USER@REGION add ROOM USER"`,
		"ann@aa move ann bb":     `want "operator@REGION move USER REGION"`,
		"ann@aa public tea true": `"true": want one of on, off`,
		"crash aa-2":             `"aa-2": want one of aa-1, bb-1`,
		"wait long":              `invalid duration "long"`,
	} {
		_, err := Parse("regions aa bb\n" + line)
		require.ErrorContains(t, err, want)
	}
}

func TestParseReadsWhatAnEditorOnWindowsSaves(t *testing.T) {
	text := Draw(1, false).String()
	s, err := Parse("\ufeff" + strings.ReplaceAll(text, "\n", " \r\n"))
	require.NoError(t, err)
	require.Equal(t, text, s.String())
}

func TestShrinkKeepsOnlyWhatAFailureNeeds(t *testing.T) {
	s := readScenario(t, everyRequest)
	shrunken := Shrink(s, func(s *Scenario) bool {
		text := s.String()
		return strings.Contains(text, "user ben") && strings.Contains(text, "ben@bb react") &&
			strings.Contains(text, "isolate aa")
	})
	shrunken.Comment = nil
	require.Equal(t, "regions aa bb\ndelay 5ms\nuser ben bb\n\nben@bb react m1 w4\nisolate aa\n", shrunken.String())
	require.Equal(t, readScenario(t, everyRequest), s, "the original is unchanged")
}

// drawnVerbNames is verbNames without the verbs that only scenario files have.
func drawnVerbNames() []string {
	return slices.DeleteFunc(verbNames(), func(name string) bool { return findVerb(name).topic == topicScripted })
}
