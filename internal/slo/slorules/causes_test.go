package slorules

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo/slorules/alertmanagertest"
	"github.com/parley-chat/parley/internal/test/programtest"
)

// pagingConfig returns the built-in objectives with a receiver.
func pagingConfig(t *testing.T) Config {
	t.Helper()
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	return Config{Objectives: o, Shorten: 1, Receiver: alertmanagertest.Pager}
}

func TestEachPagingAlertHasCausesOrSymptoms(t *testing.T) {
	w := &writer{pagingConfig(t)}
	var paging, declared []string
	for _, r := range slices.Concat(w.alerts(), w.nodes(page)) {
		if r.Labels["severity"] == page {
			paging = append(paging, r.Alert)
		}
	}
	unrelated := []string{
		"ParleySignInDown",    // nodes don't count the provider's failures as their own
		"ParleyDiskDamaged",   // the node keeps serving
		"ParleyTwoCommitLogs", // each side keeps working
	}
	for _, p := range pagePolicies {
		for _, c := range p.causes {
			assert.Contains(t, declared, c.alert, "list a cause before its symptom %s", p.alert)
			assert.NotEmpty(t, c.scopes, "say where %s explains %s", c.alert, p.alert)
		}
		declared = append(declared, p.alert)
		assert.Equal(t, !slices.Contains(unrelated, p.alert), len(p.causes) > 0 || isCause(p.alert),
			"give %s causes or symptoms in pagePolicies, or list it here as unrelated", p.alert)
	}
	assert.ElementsMatch(t, paging, declared, "each alert that pages needs one entry in pagePolicies")
}

func TestSymptomIsMutedBeforeItIsSent(t *testing.T) {
	cfg := pagingConfig(t)
	var text bytes.Buffer
	require.NoError(t, Write(&text, cfg))
	var written file
	require.NoError(t, yaml.Unmarshal(text.Bytes(), &written))
	rules := written.Groups[len(written.Groups)-1].Rules

	position := func(alert string) int {
		return slices.IndexFunc(rules, func(r rule) bool { return r.Alert == alert })
	}
	for _, r := range (&writer{cfg}).nodes(page) {
		require.NotEqual(t, -1, position(r.Alert), "%s is missing", r.Alert)
	}

	for _, p := range pagePolicies {
		muted := slices.IndexFunc(rules, func(r rule) bool { return r.Labels["symptom"] == p.alert })
		for _, c := range p.causes {
			recorded := slices.IndexFunc(rules, func(r rule) bool { return r.Labels["cause"] == c.alert })
			order := []int{position(c.alert), recorded, muted}
			if sent := position(p.alert); sent >= 0 { // the objectives' alerts are in another group
				order = append(order, sent)
			}
			assert.IsIncreasing(t, order, "%s explains %s", c.alert, p.alert)
		}
	}
}

func TestTheWaitsForAnOutageAddUpToUnder90Seconds(t *testing.T) {
	w := &writer{pagingConfig(t)}
	for _, p := range pagePolicies {
		if slices.Contains([]string{"ParleyAllRegionsGone", "ParleyRegionGone", "ParleyNoLeader"}, p.alert) {
			assert.Less(t, skew+pageStep+w.delay(p.alert)+w.wait(p), 90*time.Second, p.alert)
		}
	}
}

func TestTheManualListsTheCausesOfEachPage(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/alerts.md")
	require.NoError(t, err)
	w := &writer{pagingConfig(t)}
	for _, p := range pagePolicies {
		var causes []string
		for _, c := range p.causes {
			name := strings.TrimPrefix(c.alert, "Parley")
			if c.isPassing {
				name += "†"
			}
			causes = append(causes, name)
		}
		per := map[bool]string{false: "Region", true: "Deployment"}[p.isGlobal]
		row := fmt.Sprintf("| %s | %s | %.0f s | %s |",
			strings.TrimPrefix(p.alert, "Parley"), per, w.wait(p).Seconds(), strings.Join(causes, ", "))
		assert.True(t, bytes.Contains(manual, []byte(row)), "docs/alerts.md lacks the row %s", row)
	}
}

func TestKnownCausesLastAsLongAsTheirSymptoms(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "promtool")
	w := &writer{pagingConfig(t)}
	var rules bytes.Buffer
	require.NoError(t, writeYAML(&rules, "", file{[]group{{"causes", "30s", w.withKnownCauses(nil)}}}))
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "rules.yml"), rules.Bytes(), 0o600))
	tests, err := os.ReadFile("testdata/causes.yml")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "causes.yml"), tests, 0o600))
	out, err := exec.Command("promtool", "test", "rules", filepath.Join(dir, "causes.yml")).CombinedOutput()
	require.NoError(t, err, "%s", out)
}
