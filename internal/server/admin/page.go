package admin

import (
	"cmp"
	"fmt"
)

const (
	defaultPageSize = 50
	// MaxPageSize is the largest PageRequest.Limit.
	MaxPageSize   = 200
	maxQueryBytes = 200
)

// PageRequest selects a page of a list.
type PageRequest struct {
	Query string `json:"query,omitempty"` // each word must occur, in any case
	After string `json:"after,omitempty"` // Page.Next of the previous page
	Limit int    `json:"limit,omitempty"`
}

// Page is what all pages have beside their items.
type Page struct {
	Next        string   `json:"next,omitempty"`        // empty on the last page
	Unreachable []string `json:"unreachable,omitempty"` // the regions whose items may be missing
	// Incomplete means that there are too many items to search: those whose names don't begin with the query may be
	// missing.
	Incomplete bool `json:"incomplete,omitempty"`
}

// Check returns an error if a field is out of range.
func (req PageRequest) Check() error {
	switch {
	case req.Limit < 0 || req.Limit > MaxPageSize:
		return fmt.Errorf("limit: %d: want 1 to %d", req.Limit, MaxPageSize)
	case len(req.Query) > maxQueryBytes:
		return fmt.Errorf("query: %d bytes: want at most %d", len(req.Query), maxQueryBytes)
	}
	return nil
}

// Size returns the number of items on a full page.
func (req PageRequest) Size() int { return cmp.Or(req.Limit, defaultPageSize) }
