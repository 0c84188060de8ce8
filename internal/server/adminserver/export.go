package adminserver

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/transfer/exporter"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/problem"
	"github.com/parley-chat/parley/region/residency"
)

var (
	exportRoute        = route{admin.ExportPath, fullAccess, roomsOnly | anyUser, (*Backend).export}
	previewExportRoute = route{
		admin.PreviewExportPath, readAccess, roomsOnly | anyUser, jsonHandler((*Backend).previewExport),
	}
)

func (b *Backend) newExporter() *exporter.Exporter {
	return exporter.New(&b.Host, exporter.Sources{
		Now:     b.Now,
		Place:   func(zone string) (residency.Place, error) { return b.Storage.BackupPlace(zone) },
		Members: b.exportedMembers,
	})
}

// exportedMembers implements exporter.Sources.Members.
func (b *Backend) exportedMembers(
	ctx context.Context, region, room, after string,
) (members []archive.Member, next string, _ error) {
	req := admin.MembersRequest{Room: room, After: after, Limit: admin.MaxPageSize}
	page, err := membersCall.In(ctx, b, region, req)
	if page == nil || err != nil {
		return nil, "", err
	}
	for _, m := range page.Members {
		members = append(members, archive.Member{User: m.User, Role: m.Role})
	}
	return members, page.Next, nil
}

func (b *Backend) previewExport(ctx context.Context, req exporter.Request) (exporter.Preview, error) {
	return b.exporter.Preview(ctx, req, recipientOf(ctx))
}

func recipientOf(ctx context.Context) exporter.Recipient {
	if c := callerOf(ctx); c.isAdministrator {
		return exporter.Recipient{User: c.name, IsAdministrator: true}
	}
	return exporter.Recipient{}
}

func (b *Backend) export(w http.ResponseWriter, r *http.Request) {
	var req exporter.Request
	err := decodeStrictly(r.Body, &req)
	if err == nil {
		err = b.exporter.Send(w, r, req, recipientOf(r.Context()))
	}
	if err != nil {
		fail(w, r, err)
	}
}

// serveAdministratorsExport serves exportRoute on the client port. Unlike other commands, it has no time limit and ends
// with its client or their role. It also takes a GET request, because a browser streams only those to disk.
func (b *Backend) serveAdministratorsExport(w http.ResponseWriter, r *http.Request, body []byte) {
	if query := r.URL.Query(); r.Method != http.MethodPost {
		body, _ = json.Marshal(exporter.Request{User: query.Get("user"), Room: query.Get("room")}) // strings can't fail
	}

	w = edge.StopWhen(w, func() bool {
		err := b.checkAdministrator(r.Context(), callerOf(r.Context()).name)
		return err != nil && coded.CodeOf(err) == coded.Forbidden // an outage doesn't end it
	})
	serve := func(w http.ResponseWriter, r *http.Request) { exportRoute.serve(b, w, r, body) }
	logCommand(b.Logger, http.HandlerFunc(serve), w, r, body)
}

// ServeOwnExport sends an authenticated user the archive of their own data.
func (b *Backend) ServeOwnExport(w http.ResponseWriter, r *http.Request, user string) {
	if err := b.exporter.Send(w, r, exporter.Request{User: user}, exporter.Recipient{User: user}); err != nil {
		edge.WriteError(w, problem.Of(err))
	}
}
