package state

import (
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
)

// The packages in internal have features that the rest of the state hardly depends on. This file lends them the state.

// featureReader implements kv.Reader.
type featureReader struct{ r Reader }

func (f featureReader) Get(key []byte, m kv.Message) (bool, error) { return f.r.get(key, m) }

func (f featureReader) Scan(low, high []byte, visit kv.Visitor) error {
	return f.r.scan(low, high, visit)
}

func (f featureReader) ScanBackward(low, high []byte, visit kv.Visitor) error {
	return f.r.scanBackward(low, high, visit)
}

// featureTxn implements kv.Txn.
type featureTxn struct {
	featureReader

	t *txn
}

func (t *txn) forFeature() featureTxn { return featureTxn{featureReader{t.Reader}, t} }

func (f featureTxn) Put(key []byte, m kv.Message) error { return f.t.put(key, m) }
func (f featureTxn) Delete(key []byte) error            { return f.t.delete(key) }
func (f featureTxn) DeleteRange(low, high []byte) error { return f.t.deleteRange(low, high) }
func (f featureTxn) Now() int64                         { return f.t.now }
func (f featureTxn) Meta() *logpb.Meta                  { return f.t.s.meta }

func (f featureTxn) Replicate(record proto.Message, destinations ...string) error {
	return f.t.addRow(&RecordChanged{record.(ReplicatedRecord)}, destinations...)
}

// resultOf returns the result of a feature's command.
func resultOf(refusal *coded.Error, err error) (Result, error) { return Result{Refusal: refusal}, err }
