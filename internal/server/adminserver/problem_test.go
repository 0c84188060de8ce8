package adminserver

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/feature"
)

func TestMissingFeatureIsExplainedToOperatorsAndAdministrators(t *testing.T) {
	respond := func(c caller) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/", nil)
		fail(w, withCaller(r, c), feature.New("retention", state.Version, feature.AllRegions).MissingIn("eu-west"))
		return w
	}

	w := respond(caller{name: "ops"})
	require.Equal(t, http.StatusUnprocessableEntity, w.Code)
	require.Equal(t, "cannot use retention until the upgrade of eu-west is finalized: "+
		"upgrade that region, and run parley admin finalize-upgrade there\n", w.Body.String())

	w = respond(caller{name: "ann", isAdministrator: true})
	require.Equal(t, http.StatusNotImplemented, w.Code)
	require.Contains(t, w.Body.String(), `"unsupported"`)
	require.Contains(t, w.Body.String(), "You can't use retention until the server's upgrade is finalized in eu-west.")
}
