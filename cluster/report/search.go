package report

import (
	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/region/search"
)

// Search is the status of a node's search indexes.
type Search struct {
	Messages    uint64  `json:"messages"`
	Bytes       uint64  `json:"bytes"`         // on disk
	MissingRows uint64  `json:"rows"`          // rows of the log that are not indexed yet
	Built       float64 `json:"built"`         // the fraction of older messages that is indexed, up to 1
	Why         string  `json:"why,omitempty"` // the reason why the indexes are not kept up to date
}

func encodeSearch(s search.Status) *reportpb.Search {
	out := &reportpb.Search{Messages: s.Messages, Bytes: s.Bytes, Rows: s.MissingRows, Built: s.Built}
	if s.Err != nil {
		out.Error = s.Err.Error()
	}
	return out
}

func decodeSearch(s *reportpb.Search) *Search {
	if s == nil {
		return nil
	}
	return &Search{
		Messages:    s.GetMessages(),
		Bytes:       s.GetBytes(),
		MissingRows: s.GetRows(),
		Built:       s.GetBuilt(),
		Why:         s.GetError(),
	}
}
