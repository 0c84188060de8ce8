package shard

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/querypb"
)

// Bootstrap returns how the shard's commit log was bootstrapped, and the version of its entries.
func (s Shard) Bootstrap(ctx context.Context) (*logpb.Bootstrap, error) {
	return bootstrapQuery.ask(ctx, s, noArgs{})
}

var bootstrapQuery = register(query[noArgs, *logpb.Bootstrap]{
	encodeRequest: func(noArgs) *request { return &request{Of: &querypb.AskRequest_Bootstrap{Bootstrap: true}} },
	decodeRequest: decodeNoArgs,
	read: func(l leader, _ noArgs) (*logpb.Bootstrap, error) {
		meta, err := l.Meta()
		b := meta.GetBootstrap()
		if b != nil {
			b.InUse = l.Version()
			b.NewUsersHome = meta.GetNewUsersHome()
			b.RemovedRegions = meta.GetRemovedRegions()
			b.AwaitsDatabase = l.AwaitsDatabase(meta)
			b.SignUpRule = meta.GetSignUpRule()
			b.Tenure = meta.GetTenure()
			b.Rollback = meta.GetRollback()
			b.RestoredOrigin = meta.GetRestoredOrigin()
			b.Partition = meta.GetPartition()
		}
		return b, err
	},
	encodeReply: func(b *logpb.Bootstrap) *reply { return &reply{Bootstrap: b} },
	decodeReply: field((*reply).GetBootstrap),
})

// ErrRolledBack means that a shard's disks were replaced by an earlier copy, and that it waits for a recovery.
var ErrRolledBack = errors.New("the region must be recovered")

// ErrRemoved is an ErrRolledBack that no recovery ends: the log has learned that it was removed as lost.
var ErrRemoved error = removedError{}

type removedError struct{}

func (removedError) Error() string {
	return state.DescribeRollback(&logpb.Rollback{IsRemoved: true}) + ", so it serves nobody. Its data is kept. " +
		"Stop its nodes or, to add the region again, start them with an empty data_dir, database and file storage"
}

func (removedError) Unwrap() error { return ErrRolledBack }

// RollbackError returns the ErrRolledBack for what a shard has recorded.
func RollbackError(r *logpb.Rollback) error {
	if r.GetIsRemoved() {
		return ErrRemoved
	}
	return fmt.Errorf("%w: %s", ErrRolledBack, state.DescribeRollback(r))
}

// CheckPosition asks the shard to verify that a reader's position is part of the shard's history. It returns
// ErrRolledBack if the check fails, or has failed for any reader before. b is the result of Bootstrap.
func (s Shard) CheckPosition(ctx context.Context, b *logpb.Bootstrap, x *logpb.PositionCheck) error {
	if r := b.GetRollback(); r != nil {
		return RollbackError(r)
	}
	if !state.SameLog(x.GetOrigin(), b.GetOrigin()) {
		return nil
	}

	result, err := s.AppendSync(ctx, &logpb.Command{CheckPosition: x})
	if r := result.Refusal; r != nil && r.Code == coded.BacklogFull {
		return fmt.Errorf("%w: %s", ErrRolledBack, r.Message)
	}
	return err
}

// LastRow returns the number of the last row.
func (s Shard) LastRow(ctx context.Context) (uint64, error) {
	return lastRowQuery.ask(ctx, s, noArgs{})
}

var lastRowQuery = register(query[noArgs, uint64]{
	encodeRequest: func(noArgs) *request { return &request{Of: &querypb.AskRequest_LastRow{LastRow: true}} },
	decodeRequest: decodeNoArgs,
	read:          func(l leader, _ noArgs) (uint64, error) { return l.LastRow(), nil },
	encodeReply:   func(row uint64) *reply { return &reply{LastRow: row} },
	decodeReply:   field((*reply).GetLastRow),
})

// BytesAfter estimates the size in bytes of all rows after row. It bounds the backlog for the database.
func (s Shard) BytesAfter(ctx context.Context, row uint64) (uint64, error) {
	return bytesAfterQuery.ask(ctx, s, row)
}

var bytesAfterQuery = register(query[uint64, uint64]{
	encodeRequest: func(row uint64) *request { return &request{Of: &querypb.AskRequest_BytesAfter{BytesAfter: row}} },
	decodeRequest: field((*request).GetBytesAfter),
	read:          leader.BytesAfter,
	encodeReply:   func(size uint64) *reply { return &reply{Bytes: size} },
	decodeReply:   field((*reply).GetBytes),
})

// StorePosition returns what the commit log knows about the rows in the database.
func (s Shard) StorePosition(ctx context.Context) (state.StorePosition, error) {
	return storePositionQuery.ask(ctx, s, noArgs{})
}

var storePositionQuery = register(query[noArgs, state.StorePosition]{
	encodeRequest: func(noArgs) *request {
		return &request{Of: &querypb.AskRequest_StorePosition{StorePosition: true}}
	},
	decodeRequest: decodeNoArgs,
	read:          func(l leader, _ noArgs) (state.StorePosition, error) { return l.StorePosition() },
	encodeReply: func(p state.StorePosition) *reply {
		return &reply{
			StoredRow:      p.Row,
			IsUntrimmed:    p.IsUntrimmed,
			HasLostTrimmed: p.HasLostTrimmed,
		}
	},
	decodeReply: func(a *reply) (state.StorePosition, error) {
		return state.StorePosition{
			Row:            a.GetStoredRow(),
			IsUntrimmed:    a.GetIsUntrimmed(),
			HasLostTrimmed: a.GetHasLostTrimmed(),
		}, nil
	},
})

// ExportPosition returns the position up to which an export target has received the rows of this shard, or nil if the
// target has no position.
func (s Shard) ExportPosition(ctx context.Context, target string) (*logpb.ExportPosition, error) {
	return exportPositionQuery.ask(ctx, s, target)
}

var exportPositionQuery = register(query[string, *logpb.ExportPosition]{
	encodeRequest: func(target string) *request {
		return &request{Of: &querypb.AskRequest_ExportPosition{ExportPosition: target}}
	},
	decodeRequest: field((*request).GetExportPosition),
	read:          leader.ExportPosition,
	encodeReply:   func(p *logpb.ExportPosition) *reply { return &reply{ExportPosition: p} },
	decodeReply:   field((*reply).GetExportPosition),
})

// LinkPosition returns the position up to which this shard has replicated the commit log of another region.
func (s Shard) LinkPosition(ctx context.Context, region string) (*logpb.LinkPosition, error) {
	return linkPositionQuery.ask(ctx, s, region)
}

var linkPositionQuery = register(query[string, *logpb.LinkPosition]{
	encodeRequest: func(region string) *request { return &request{Of: &querypb.AskRequest_Link{Link: region}} },
	decodeRequest: field((*request).GetLink),
	read:          leader.LinkPosition,
	encodeReply:   func(p *logpb.LinkPosition) *reply { return &reply{Link: p} },
	decodeReply:   field((*reply).GetLink),
})

// ReadPositions returns the shard's position in each region's log, for a region that reconciles with it.
func (s Shard) ReadPositions(ctx context.Context) ([]*logpb.Pos, error) {
	return readPositionsQuery.ask(ctx, s, noArgs{})
}

var readPositionsQuery = register(query[noArgs, []*logpb.Pos]{
	encodeRequest: func(noArgs) *request {
		return &request{Of: &querypb.AskRequest_ReadPositions{ReadPositions: true}}
	},
	decodeRequest: decodeNoArgs,
	read:          func(l leader, _ noArgs) ([]*logpb.Pos, error) { return l.ReadPositions() },
	encodeReply:   func(positions []*logpb.Pos) *reply { return &reply{ReadPositions: positions} },
	decodeReply:   field((*reply).GetReadPositions),
})

// Confirmation is how far a shard had replicated another region's log, and written its own, at one moment.
type Confirmation struct {
	Read *logpb.LinkPosition
	// LastRow is the last row that concerns the other region. It includes all that the shard wrote in reaction to the
	// rows up to Read.
	LastRow uint64
}

// Confirmation returns the shard's LinkPosition for a region, and the position at which that region has caught up.
func (s Shard) Confirmation(ctx context.Context, region string) (Confirmation, error) {
	return confirmationQuery.ask(ctx, s, region)
}

var confirmationQuery = register(query[string, Confirmation]{
	encodeRequest: func(region string) *request {
		return &request{Of: &querypb.AskRequest_Confirmation{Confirmation: region}}
	},
	decodeRequest: field((*request).GetConfirmation),
	read: func(l leader, region string) (Confirmation, error) {
		read, err := l.LinkPosition(region)
		if err = errors.Join(err, l.CheckRollback()); err != nil { // a rollback invalidates row numbers
			return Confirmation{}, err
		}
		last, err := l.LastRowFor(region)
		return Confirmation{read, last}, err
	},
	encodeReply: func(c Confirmation) *reply { return &reply{Link: c.Read, LastRow: c.LastRow} },
	decodeReply: func(a *reply) (Confirmation, error) { return Confirmation{a.GetLink(), a.GetLastRow()}, nil },
})
