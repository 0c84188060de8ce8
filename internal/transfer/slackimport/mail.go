package slackimport

import (
	"context"
	"errors"
	"slices"
)

// checkMail returns an error if claim links can't be sent as requested. A dry run offers to send them if they can.
func (r *run) checkMail() error {
	switch {
	case r.SendsLinks && r.SignIn != ByLink:
		return errors.New("--send-links: this import has no claim links: want built-in accounts and --sign-in link")
	case r.SendsLinks && !r.target.SendsMail:
		return errors.New("--send-links: this node has no mail server: set notifications.smtp")
	case r.DryRun && !r.SendsLinks && r.SignIn == ByLink && r.target.SendsMail:
		r.report.warnf("claim links will only be saved to a file: to email them instead, add --send-links")
	}
	return nil
}

// mailLinks sends people their claim links if the operator wants that, and otherwise offers to. It returns those who
// still need a link.
func (r *run) mailLinks(ctx context.Context, people []*person) (rest []*person, _ error) {
	if !r.SendsLinks {
		if r.SignIn == ByLink && r.target.SendsMail && slices.ContainsFunc(people, (*person).hasEmail) {
			r.report.warnf("no claim links were emailed: to send new ones, run again with --send-links --new-links")
		}
		return people, nil
	}

	outcomes, err := r.api.MailLinks(ctx, usernamesOf(people))
	var failures []string
	for i, outcome := range outcomes {
		if outcome.IsSent {
			r.report.MailedLinks++
			continue
		}
		rest = append(rest, people[i])
		if outcome.Failure != "" {
			failures = append(failures, people[i].user+": "+outcome.Failure)
		}
	}

	if len(failures) > 0 {
		r.report.warnf("could not email %s, such as that of %s", count(len(failures), "claim link"), failures[0])
	}
	return rest, err
}

func (p *person) hasEmail() bool { return p.email != "" }

func usernamesOf(people []*person) (users []string) {
	for _, p := range people {
		users = append(users, p.user)
	}
	return users
}
