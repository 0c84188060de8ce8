package slackimport

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A message can't get its files later, so an import leaves out a file that still exists only if the operator says so.

const (
	// maxSamples bounds the downloads that are tried in a conversation until one succeeds.
	maxSamples = 3
	// skipHint ends the errors about files.
	skipHint = "A message can't get its files later. To import without them, add --skip-files"
)

// isAvoidable reports whether a file that is skipped for a reason could be imported after a change by the operator.
func (r reason) isAvoidable() bool {
	return !slices.Contains([]reason{withheldFile, externalFile, canvas, emptyFile}, r)
}

// checkFiles returns an error if the import would lose files, as far as that is known before it begins. In a dry run,
// that is a warning.
func (r *run) checkFiles(ctx context.Context) error {
	var lost Report
	var denied []string
	for _, c := range r.conversations {
		if err := r.checkFilesOf(ctx, c, &lost); err != nil {
			return fmt.Errorf("%s: %w", r.labelOf(c), err)
		}
		if c.isDenied {
			denied = append(denied, r.labelOf(c))
		}
	}

	if len(denied) > 0 && r.files.granted == nil && r.hasNoHistory() {
		return errors.New("--token-file: Slack asks to sign in instead of sending files: " +
			"want a valid token with the files:read scope, of an app or a user who is in the conversations")
	}
	if len(lost.Skipped) == 0 || r.SkipsFiles {
		return nil
	}

	var text strings.Builder
	for _, s := range lost.Skipped {
		fmt.Fprintf(&text, "%d %s (such as %q). ", s.Count, s.Reason, s.Examples[0])
	}
	if len(denied) > 0 {
		fmt.Fprintf(&text, "The token can't read the files in %q: add its app there. ", denied)
	}

	if r.DryRun {
		r.report.warnf("the import will stop rather than skip %s%s", &text, skipHint)
		return nil
	}
	return fmt.Errorf("stopped before writing anything, rather than skip %s%s", &text, skipHint)
}

// hasNoHistory reports whether no conversation with files was imported before. Otherwise those that remain may be just
// the ones that a valid token can't read.
func (r *run) hasNoHistory() bool {
	return !slices.ContainsFunc(r.conversations, func(c *conversation) bool { return c.wasBegun })
}

// checkFilesOf counts the avoidable losses among the files that a conversation has yet to import. A token may read the
// files of only some conversations, so it tries a download in each.
func (r *run) checkFilesOf(ctx context.Context, c *conversation, lost *Report) error {
	members := r.membersOf(c)
	if !c.hasFiles || r.whySkipped(c, members) != "" {
		return nil
	}

	r.progress("checking the files of " + r.labelOf(c))
	isPending, err := r.pendingIn(ctx, c, members)
	if err != nil {
		return err
	}

	check := fileCheck{fileSources: r.files, lost: lost}
	for _, day := range c.days {
		err := eachIn(day, func(m *envelope) error {
			if m.whySkipped(r.now) != "" || !isPending(m.TS) || r.roster.authorOf(m).isErased {
				return ctx.Err()
			}
			for _, f := range m.files() {
				if err := check.add(ctx, f); err != nil {
					return fmt.Errorf("file %s: %w", f.label(), err)
				}
			}
			return ctx.Err()
		})
		if err != nil {
			return err
		}
	}

	c.isDenied = check.denied != "" && !check.isGranted
	if c.isDenied {
		for range check.downloads {
			lost.skip(signInPage, check.denied)
		}
	}
	return nil
}

// pendingIn returns a function that reports whether the message with a time has yet to be imported.
func (r *run) pendingIn(ctx context.Context, c *conversation, members []*person) (func(timestamp) bool, error) {
	var imported []*destination
	floor := "" // no message with a lower key is imported, because its room was deleted
	for series := (destination{isPublic: c.kind == publicChannel}); ; {
		d, err := r.findDestination(ctx, c, members, series)
		if err != nil {
			return nil, err
		}
		if d == nil {
			floor = series.before
			if floor == "" {
				return func(timestamp) bool { return false }, nil
			}
			break
		}

		imported, c.wasBegun = append(imported, d), c.wasBegun || d.after != ""
		if d.first <= c.keyOf(c.first) {
			break
		}
		series = destination{isPublic: d.isPublic, before: d.first}
	}

	return func(ts timestamp) bool {
		key := c.keyOf(ts)
		return key >= floor &&
			!slices.ContainsFunc(imported, func(d *destination) bool { return d.first <= key && key <= d.after })
	}, nil
}

// fileCheck examines the files of one conversation.
type fileCheck struct {
	*fileSources

	lost      *Report
	downloads int    // how many files need one
	samples   int    // how many of those Slack has refused
	denied    string // the name of the last one
	isGranted bool   // a download has succeeded
}

// add examines a file. It opens all stored ones, which may be sign-in pages that another tool has saved.
func (c *fileCheck) add(ctx context.Context, f slackFile) error {
	why := c.whySkipped(f)
	_, isStored := c.stored[f.ID]
	if why == "" && !isStored {
		c.downloads++
		if c.isGranted || c.samples == maxSamples {
			return nil
		}
	}

	if why == "" {
		content, _, err := c.open(ctx, f)
		switch {
		case err == nil:
			c.isGranted = c.isGranted || !isStored
			return content.Close()
		case !errors.As(err, &why):
			return err
		case why == signInPage && !isStored:
			c.samples, c.denied = c.samples+1, f.label()
			return nil
		}
	}

	if why.isAvoidable() {
		c.lost.skip(why, f.label())
	}
	return nil
}
