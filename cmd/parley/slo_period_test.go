package main

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo/sloreport"
)

func TestSLOReportTakesDatesTimesAndDurations(t *testing.T) {
	march := func(day int) time.Time { return time.Date(2026, time.March, day, 0, 0, 0, 0, time.UTC) }
	now := march(33)
	for flags, want := range map[periodFlags]sloreport.Config{
		{"7d", ""}:                          {From: march(26), To: now},
		{"2026-03-01", "2026-04-01"}:        {From: march(1), To: march(32), JudgesWholePeriod: true},
		{"2026-03-01", ""}:                  {From: march(1), To: now, JudgesWholePeriod: true},
		{"2026-04-01", "2026-05-01"}:        {From: march(32), To: now, JudgesWholePeriod: true},
		{"2026-03-05T02:00:00+02:00", "2d"}: {From: march(5), To: march(31), JudgesWholePeriod: true},
	} {
		got, err := (&reportOptions{period: flags}).reportPeriod(now)
		require.NoError(t, err, flags)
		want.Now = now
		require.Equal(t, want, got, flags)
	}
	for flags, want := range map[periodFlags]string{
		{"2026-02-30", ""}:           "--since 2026-02-30: want a duration",
		{"7d", "soon"}:               "--until soon: want a duration",
		{"2026-03-02", "2026-03-02"}: "--until 2026-03-02: want a time after --since",
		{"2026-05-01", "2026-06-01"}: "--since 2026-05-01: want a time from 1m to 366d before",
		{"0001-01-01", ""}:           "--since 0001-01-01: want a time from 1m to 366d before",
	} {
		_, err := (&reportOptions{period: flags}).reportPeriod(now)
		require.ErrorContains(t, err, want)
	}
}

func TestSLOReportEndsAtUntil(t *testing.T) {
	admin := adminWithRecord(t, "") // five minutes ago
	for until, messages := range map[string]uint64{"1m": 400, "30m": 0} {
		got := parley(t, "slo", "report", "--admin", admin, "--since", "1h", "--until", until, "--format", "json")
		require.Zero(t, got.Code, got.Errors)
		var r sloreport.Report
		require.NoError(t, json.Unmarshal([]byte(got.Out), &r))
		require.Equal(t, messages, r.Summary.Messages)
	}
}
