package sloreport

import (
	"errors"
	"fmt"
	"strings"
)

// CheckGate returns an error if the report does not allow a deployment: an objective is not met, or fewer than
// minMessages were measured.
func (r *Report) CheckGate(minMessages uint64) error {
	var messages uint64
	for _, d := range r.Deliveries {
		messages += d.Events
	}
	if messages < minMessages {
		return fmt.Errorf("too few messages for a result: %d measured, want at least %d (--min-messages)",
			messages, minMessages)
	}
	if !r.Met {
		return errors.New(strings.ToLower(r.Verdict()[:1]) + r.Verdict()[1:])
	}
	return nil
}
