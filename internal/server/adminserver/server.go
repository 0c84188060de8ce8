package adminserver

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/pprof"

	"github.com/parley-chat/parley/internal/server/admin"
)

// routes are all commands. Their limits say which of them administrators may send too, on the client port.
var routes = []route{
	backupInfoRoute,
	copyShardRoute,
	copyFilesRoute,
	setupLinkRoute,
	bindRoute,
	unbindRoute,
	matchNamesRoute,
	debugRoute,
	disconnectRoute,
	drainRoute,
	drainProgressRoute,
	drainCheckRoute,
	failoverRoute,
	importRoute,
	measurementsRoute,
	moveCandidatesRoute,
	moveRoute,
	roamersRoute,
	visitsRoute,
	followRoute,
	exemptRoute,
	removeRegionRoute,
	processesRoute,
	checkRestartRoute,
	restartRoute,
	statusRoute,
	finalizeUpgradeRoute,
	adoptDatabaseRoute,
	dropReplicasRoute,
	votersRoute,
	listTargetsRoute,
	removeTargetRoute,
	partitionsRoute,
	placesRoute,
	auditRoute,
	banRoute,
	bansRoute,
	unbanRoute,
	botsRoute,
	searchBotsRoute, replacedBotsRoute,
	deactivateRoute,
	reactivateRoute,
	eraseRoute,
	exportRoute,
	previewExportRoute,
	locateRoute,
	regionsRoute,
	reportsRoute,
	resolveRoute,
	deleteMessageRoute,
	retentionRoute,
	setRetentionRoute,
	revokeRoute,
	administratorsRoute,
	promoteRoute,
	demoteRoute,
	resetLinkRoute,
	sendResetRoute,
	roomsRoute,
	archiveRoomRoute,
	unarchiveRoomRoute,
	deleteRoomRoute,
	defaultRoomsRoute,
	setDefaultRoomRoute,
	membersRoute,
	setRoleRoute,
	setTeamRoute,
	usersRoute,
	moveUserRoute,
}

// route is a command of the API. All are POST requests with a JSON body. Declare it without field names, so that the
// compiler requires its guard and its limits.
type route struct {
	path    string
	guard   guard
	limits  limits
	handler handler
}

// guard reports whether a read-only credential is enough for a request body: the request changes nothing and reads no
// messages.
type guard func(body []byte) bool

func fullAccess([]byte) bool { return false }
func readAccess([]byte) bool { return true }

// readAccessIf returns a guard that decodes the request, and passes it to isReadOnly.
func readAccessIf[Request any](isReadOnly func(Request) bool) guard {
	return func(body []byte) bool {
		var req Request
		return decodeStrictly(bytes.NewReader(body), &req) == nil && isReadOnly(req)
	}
}

// isReadOnly applies the guard of the route at path. Any other path but the SLO report needs full access.
func isReadOnly(path string, body []byte) bool {
	for _, r := range routes {
		if r.path == path {
			return r.guard(body)
		}
	}
	return path == admin.ReportPath
}

// Handler serves the API of a running node, the SLO report, and the profiles of its process. It must be behind an
// Authorizer.
func Handler(b *Backend, metrics http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", metrics)
	mux.HandleFunc("GET "+admin.TargetsPath, b.serveTargets)
	mux.Handle("GET "+admin.ReportPath, b.report)
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	for _, r := range routes {
		r.register(mux, b)
	}
	if b.WAN != nil {
		wanRoute.register(mux, b)
	}
	return mux
}

// register adds the route to mux. It rejects requests that a web page could send without a CORS preflight.
func (rt route) register(mux *http.ServeMux, b *Backend) {
	mux.HandleFunc("POST "+rt.path, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Content-Type") != "application/json" {
			http.Error(w, "Content-Type: want application/json", http.StatusUnsupportedMediaType)
			return
		}
		body, err := readRequest(w, r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		rt.serve(b, w, r, body)
	})
}

// serve runs the command for a request from either port, whose body has been read. It checks the user's name, enforces
// the route's limits, and audits all commands that are not read-only, also those that it refuses.
func (rt route) serve(b *Backend, w http.ResponseWriter, r *http.Request, body []byte) {
	restoreRequest(r, body)

	run := func(w http.ResponseWriter, r *http.Request) {
		err := b.checkSpelling(r, body)
		if err == nil {
			err = b.checkLimits(r.Context(), rt, body)
		}
		if err != nil {
			fail(w, r, err)
			return
		}
		rt.handler(b, w, r)
	}

	if rt.guard(body) {
		run(w, r)
	} else {
		b.serveAudited(rt.path, run, w, r, withoutLogo(rt.path, body))
	}
}

// maxRequestBytes limits the size of a request body.
const maxRequestBytes = 64 << 10

// readRequest returns the JSON that authorization and the audit log go by. It is the body of all commands but an
// import, whose body is a stream of steps.
func readRequest(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	if r.URL.Path == admin.ImportPath {
		return []byte(r.Header.Get(admin.ImportHeader)), nil
	}
	return io.ReadAll(http.MaxBytesReader(w, r.Body, maxRequestBytes))
}

// restoreRequest lets the next handler read what readRequest has returned.
func restoreRequest(r *http.Request, request []byte) {
	if r.URL.Path != admin.ImportPath {
		r.Body = io.NopCloser(bytes.NewReader(request))
	}
}

type handler func(*Backend, http.ResponseWriter, *http.Request)

// jsonHandler returns a handler that decodes a JSON request and encodes the JSON response.
func jsonHandler[Request, Response any](serve func(*Backend, context.Context, Request) (Response, error)) handler {
	return func(b *Backend, w http.ResponseWriter, r *http.Request) {
		var req Request
		if err := decodeStrictly(r.Body, &req); err != nil {
			failWithStatus(w, r, err, http.StatusBadRequest)
			return
		}
		resp, err := serve(b, r.Context(), req)
		if err != nil {
			fail(w, r, err)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(resp) // the client may have disconnected
	}
}

// streamLines starts a response of JSON lines, and returns a function that sends one immediately.
func streamLines[Line any](w http.ResponseWriter) (send func(Line)) {
	w.Header().Set("Content-Type", "application/x-ndjson")
	encoder, controller := json.NewEncoder(w), http.NewResponseController(w)
	return func(line Line) {
		_ = errors.Join(encoder.Encode(line), controller.Flush()) // the client may have disconnected
	}
}

// decodeStrictly decodes a request, and rejects unknown fields. An empty body is an empty request.
func decodeStrictly(body io.Reader, req any) error {
	d := json.NewDecoder(body)
	d.DisallowUnknownFields()
	if err := d.Decode(req); !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}
