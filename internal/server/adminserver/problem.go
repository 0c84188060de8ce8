package adminserver

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/problem"
)

// fail responds with an error: as a problem to an administrator, and as plain text to an operator.
func fail(w http.ResponseWriter, r *http.Request, err error) {
	failWithStatus(w, r, err, http.StatusUnprocessableEntity)
}

// failWithStatus is fail with the status that an operator gets.
func failWithStatus(w http.ResponseWriter, r *http.Request, err error, status int) {
	if coded.CodeOf(err) == coded.Unsupported {
		err = fmt.Errorf("%w: see parley admin finalize-upgrade", err)
	}
	p := problem.Of(err)
	if callerOf(r.Context()).isAdministrator {
		if missing, ok := errors.AsType[*feature.Error](err); ok { // an administrator can't finalize an upgrade
			p.Message = missing.Sentence()
		}
		edge.WriteError(w, p)
	} else {
		http.Error(w, p.Message, status)
	}
}
