package main

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/parley-chat/parley/config"
)

// These bound the period of a report, and the durations in periodFlags.
const shortestPeriod, longestPeriod = time.Minute, 366 * 24 * time.Hour

// periodFlags are --since and --until.
type periodFlags struct{ since, until string }

func (p *periodFlags) add(f *pflag.FlagSet, defaultSince string) {
	f.StringVar(&p.since, "since", defaultSince,
		"start of the period: how long ago, such as 1h or 7d, a date in UTC, or an RFC 3339 time")
	f.StringVar(&p.until, "until", "", "end of the period, exclusive, like --since (default: now)")
}

// parse returns the period. Its end is zero without --until.
func (p *periodFlags) parse(now time.Time) (since, until time.Time, err error) {
	since, err = parsePastTime("--since", p.since, now)
	if err != nil || p.until == "" {
		return since, until, err
	}
	until, err = parsePastTime("--until", p.until, now)
	if err == nil && !until.After(since) {
		err = usagef("--until %s: want a time after --since %s", p.until, p.since)
	}
	return since, until, err
}

// isRolling reports whether the period is a duration that ends now.
func (p *periodFlags) isRolling() bool {
	_, err := config.ParseDuration(p.since)
	return err == nil && p.until == ""
}

// parsePastTime parses the value of a flag: a date, a time, or a duration before now.
func parsePastTime(flag, text string, now time.Time) (time.Time, error) {
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if at, err := time.Parse(layout, text); err == nil {
			return at.UTC(), nil
		}
	}
	ago, err := config.ParseDuration(text)
	if err != nil || ago < shortestPeriod || ago > longestPeriod {
		return now, usagef(
			"%s %s: want a duration from 1m to 366d, such as 90m or 7d, a date such as %s, or a time such as %s",
			flag, text, now.UTC().Format(time.DateOnly), now.UTC().Format(time.RFC3339))
	}
	return now.Add(-ago), nil
}
