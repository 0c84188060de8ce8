package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/slo/sloreport"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// adminWithRecord returns the URL of an admin listener with the measurements of two regions: messages between regions
// took 50 ms, and those within a region 5 ms.
func adminWithRecord(t *testing.T, missing string) string {
	regions := []string{"us-east", "eu-west"}
	var body bytes.Buffer
	for _, to := range regions {
		var cells []slo.Aggregate
		for _, from := range regions {
			c := slo.Aggregate{Minute: time.Now().UTC().Add(-5 * time.Minute).Truncate(time.Minute), What: slo.Delivery, From: from, To: to, Times: slo.NewTimes()}
			took := .05
			if from == to {
				took = .005
			}
			require.NoError(t, c.Times.AddWithCount(took, 100))
			cells = append(cells, c)
		}
		_, err := protodelim.MarshalTo(&body, &latencypb.RecordPart{Region: to, Measured: &logpb.Measurements{Minutes: slo.Pack(cells)}})
		require.NoError(t, err)
	}
	if missing != "" {
		_, err := protodelim.MarshalTo(&body, &latencypb.RecordPart{Region: missing, Missing: "no node answers"})
		require.NoError(t, err)
	}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(body.Bytes()) }))
	t.Cleanup(s.Close)
	return s.URL
}

func TestSLOReportFailsTheGateOnMissedObjectives(t *testing.T) {
	dir, admin := t.TempDir(), adminWithRecord(t, "")
	got := parley(t, "slo", "report", "--admin", admin, "--since", "1h", "--gate")
	require.Zero(t, got.Code, got.Errors)
	require.Regexp(t, `4 of \d+ objectives are met, and \d+ have too few events to judge`, got.Out)

	// A stricter objective fails the gate, and the report is written anyway.
	tight, page := filepath.Join(dir, "slo.yaml"), filepath.Join(dir, "report.html")
	require.NoError(t, os.WriteFile(tight, bytes.ReplaceAll(config.SLO(), []byte("within: one_way + 35ms"), []byte("within: one_way + 5ms")), 0o600))
	got = parley(t, "slo", "report", "--admin", admin, "--objectives", tight, "--out", page, "--gate")
	require.Equal(t, []any{exitFailed, ""}, []any{got.Code, got.Out})
	require.Regexp(t, `^parley: 2 of \d+ objectives are not met\n$`, got.Errors)
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	require.Regexp(t, `<h1>2 of \d+ objectives are not met`, string(text))

	got = parley(t, "slo", "report", "--admin", adminWithRecord(t, "ap-south"), "--format", "json", "--gate")
	require.Equal(t, exitFailed, got.Code, "a region is missing")
	var r sloreport.Report
	require.NoError(t, json.Unmarshal([]byte(got.Out), &r))
	require.Equal(t, []sloreport.Missing{{Region: "ap-south", Why: "no node answers"}}, r.Missing)

	for _, wrong := range [][]string{{"--since", "yesterday"}, {"--since", "400d"}, {"--format", "pdf"}, {"--out", "report.pdf"}} {
		got := parley(t, append([]string{"slo", "report", "--admin", admin}, wrong...)...)
		require.Equal(t, exitUsage, got.Code, wrong)
		require.Contains(t, got.Errors, ": want ")
	}
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, files, 2, "nothing is left behind")
}

func TestTheGateSaysThatThereAreTooFewMessagesToJudgeBy(t *testing.T) {
	admin := adminWithRecord(t, "") // 400 messages
	got := parley(t, "slo", "report", "--admin", admin, "--since", "1h", "--gate", "--min-messages", "401")
	require.Equal(t, exitFailed, got.Code)
	require.Equal(t, "parley: too few messages for a result: 400 measured, want at least 401 (--min-messages)\n", got.Errors)
	require.Contains(t, got.Out, "objectives are met", "the report is written all the same")
	require.Zero(t, parley(t, "slo", "report", "--admin", admin, "--since", "1h", "--gate", "--min-messages", "400").Code)
}

func TestSLOCheckPrintsObjectives(t *testing.T) {
	got := parley(t, "slo", "check")
	require.Zero(t, got.Code, got.Errors)
	require.Contains(t, strings.Join(strings.Fields(got.Out), " "), "between-regions us-east eu-west 99% 70ms 30 days")
	require.Contains(t, strings.Join(strings.Fields(got.Out), " "), "any region unlisted regions 99% 235ms 30 days")
	require.Equal(t, exitFailed, parley(t, "slo", "check", "slo.go").Code)
}

// The built-in objectives can be copied without other files, and the copy has the same meaning.
func TestObjectivesCanBeCopied(t *testing.T) {
	got := parley(t, "slo", "objectives")
	require.Zero(t, got.Code, got.Errors)
	file := filepath.Join(t.TempDir(), "slo.yaml")
	require.NoError(t, os.WriteFile(file, []byte(got.Out), 0o600))
	require.Equal(t, parley(t, "slo", "check").Out, parley(t, "slo", "check", file).Out)
}

func TestSLORulesWritesAlertmanagerRulesOnlyOnRequest(t *testing.T) {
	require.NotContains(t, parley(t, "slo", "rules").Out, "ParleyKnownCause", "nothing would discard it")
	file := filepath.Join(t.TempDir(), "alertmanager.yml")
	require.Equal(t, exitUsage, parley(t, "slo", "rules", "--alertmanager", file).Code)
	require.Equal(t, exitUsage, parley(t, "slo", "rules", "--receiver", "on-call").Code)
	var text []byte
	for _, receiver := range []string{"on-call", "pager"} {
		got := parley(t, "slo", "rules", "--alertmanager", file, "--receiver", receiver)
		require.Zero(t, got.Code, got.Errors)
		require.Contains(t, got.Out, "alert: ParleyKnownCause")
		var err error
		text, err = os.ReadFile(file)
		require.NoError(t, err)
		require.Contains(t, string(text), "receiver: "+receiver)
	}

	own := bytes.Replace(text, []byte("\nroute:\n"), []byte("\nroute:\n  receiver: mail\n"), 1)
	require.NoError(t, os.WriteFile(file, own, 0o600))
	got := parley(t, "slo", "rules", "--alertmanager", file, "--receiver", "pager")
	require.Equal(t, exitFailed, got.Code)
	require.Contains(t, got.Errors, "want a new file")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, own, text, "the user's own configuration stays")
}
