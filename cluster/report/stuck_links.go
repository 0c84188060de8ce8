package report

import (
	"strings"

	"github.com/parley-chat/parley/internal/text/escape"
)

// StuckLink returns the error that keeps a shard's leader from reading another region, or "" if no node reports one.
func (r *Region) StuckLink(region string) string {
	for _, n := range r.Nodes {
		if why := n.StuckLinks[region]; why != "" {
			return why
		}
	}
	return ""
}

func describeErrors(errs map[string]error) map[string]string {
	texts := make(map[string]string, len(errs))
	for region, err := range errs {
		texts[region] = escape.Line(strings.ToValidUTF8(err.Error(), "?"))
	}
	return texts
}
