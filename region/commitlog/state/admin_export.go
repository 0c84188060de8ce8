package state

import (
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// maxTarget is the maximum length of an export target's name, in bytes.
const maxTarget = 63

// setExportPosition records how far an export target has received the events of this log. A former leader may report a
// lower row than the stored position; such a report is ignored.
func (t *txn) setExportPosition(x *logpb.ExportPosition) (Result, error) {
	if n := len(x.GetTarget()); n == 0 || n > maxTarget || x.GetRow() > t.s.meta.GetRows() {
		return refuse(coded.BadRequest,
			"position of export target %.70q, row %d: want a name of up to %d bytes, and a row up to %d",
			x.GetTarget(), x.GetRow(), maxTarget, t.s.meta.GetRows()), nil
	}

	p, err := t.ExportPosition(x.GetTarget())
	if err != nil || x.GetRow() < p.GetRow() {
		return Result{}, err
	}
	return Result{}, t.put(exportKey(x.GetTarget()), x)
}

// ExportPosition returns how far an export target has received the events of this log, or nil if no position is stored.
func (r Reader) ExportPosition(target string) (*logpb.ExportPosition, error) {
	p := &logpb.ExportPosition{}
	found, err := r.get(exportKey(target), p)
	if err != nil || !found {
		return nil, err
	}
	return p, nil
}

func exportKey(target string) []byte { return append([]byte{tableExport}, target...) }
