package state

import (
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/audit"
)

// putAudit writes an entry of this region to the audit log.
func (t *txn) putAudit(x *logpb.AuditEntry) (Result, error) {
	if err := audit.Check(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	return Result{}, t.addAudit(x)
}

func (t *txn) addAudit(x *logpb.AuditEntry, destinations ...string) error {
	return audit.Add(t.forFeature(), x, destinations...)
}
