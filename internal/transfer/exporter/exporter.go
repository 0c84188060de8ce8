package exporter

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/util/share"
	"github.com/parley-chat/parley/region/residency"
)

// Exporter writes the archives that are requested at a node.
type Exporter struct {
	*hosting.Host

	sources                           Sources
	ownExports, administratorsExports *share.Pool
}

// Sources are what an Exporter needs of a node besides its Host.
type Sources struct {
	// Now dates an archive.
	Now func() time.Time
	// Place returns where an archive is stored, given its declared zone or region, which may be "".
	Place func(zone string) (residency.Place, error)
	// Members returns a page of a room's members as a region has them, and where the next page begins, if any.
	Members func(ctx context.Context, region, room, after string) (page []archive.Member, next string, _ error)
}

// New returns the Exporter of a node.
func New(host *hosting.Host, sources Sources) *Exporter {
	return &Exporter{
		Host:                  host,
		sources:               sources,
		ownExports:            share.NewPool(maxExports, 1),
		administratorsExports: share.NewPool(maxExports, 1),
	}
}

// Request names either the user or the room to export.
type Request struct {
	User string `json:"user,omitempty"`
	Room string `json:"room,omitempty"`
	// Zone is the zone or region in which an operator stores the archive. Pinned rooms must allow it.
	Zone string `json:"zone,omitempty"`
}

// Preview describes the archive that a Request would get.
type Preview struct {
	FileName      string `json:"file_name"`
	Conversations int    `json:"conversations"`
	archive.Omissions
}

// Preview describes an archive without reading its messages.
func (ex *Exporter) Preview(ctx context.Context, req Request, to Recipient) (Preview, error) {
	x, err := ex.plan(ctx, req, to)
	if err != nil {
		return Preview{}, err
	}
	return Preview{FileName: x.fileName, Conversations: len(x.conversations), Omissions: x.manifest.Omissions}, nil
}
