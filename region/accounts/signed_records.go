package accounts

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

// signedRecordsPage is how many bytes of a user's records are read at once.
const signedRecordsPage = 1 << 20

// SignedRecords returns all records that a user's clients have stored for end-to-end encryption.
func (d *Directory) SignedRecords(ctx context.Context, user string) ([]*logpb.SignedRecord, error) {
	return readSignedSet(ctx, d.shards.OfUser(user), &logpb.SignedSet{User: user})
}

// readSignedSet returns all records in the set of a user or a room.
func readSignedSet(
	ctx context.Context, sh shard.Shard, wanted *logpb.SignedSet,
) (all []*logpb.SignedRecord, err error) {
	for {
		q := &logpb.SignedSets{Sets: []*logpb.SignedSet{wanted}, Bytes: signedRecordsPage}
		page, err := sh.SignedSets(ctx, q)
		if err != nil {
			return nil, err
		}

		set := page.GetSets()[0]
		all = append(all, set.GetRecords()...)
		if !set.GetMore() {
			return all, nil
		}
		wanted.After = all[len(all)-1].GetHash()
	}
}

// ErrKeysRemain means that a user has more signing keys than an erasure keeps, and that dropping some could destroy
// a room. That can't be undone, so all remain until the erasure is repeated.
var ErrKeysRemain = errors.New("the user's signing keys remain")

// EraseSignedRecords removes a user's signed records in all regions, except those that others need: see
// kept_records.go.
func (er *Eraser) EraseSignedRecords(ctx context.Context, user string) error {
	records, err := er.directory.SignedRecords(ctx, user)
	if len(records) == 0 {
		return err
	}

	sh := er.shards.OfUser(user)
	if _, err := sh.Execute(ctx, &logpb.Command{EraseRecords: user}); err != nil {
		return err
	}
	if records, err = er.directory.SignedRecords(ctx, user); err != nil {
		return err
	}

	keys := KeyRecordsOf(user, records)
	var signers RoomSigners
	if keys.exceedLimit() {
		if signers, err = er.allRoomSigners(ctx, user); err != nil {
			return fmt.Errorf("%w: %w", ErrKeysRemain, err)
		}
	}
	chosen, err := keys.Kept(signers)
	if err != nil {
		return err
	}

	kept := &logpb.SignedSet{User: user}
	for _, record := range chosen {
		kept.Records = append(kept.Records, &logpb.SignedRecord{Hash: record.GetHash()})
	}
	if len(kept.GetRecords()) == len(records) {
		return nil
	}

	if _, err := sh.Execute(ctx, &logpb.Command{KeepRecords: kept}); err != nil {
		return fmt.Errorf("erase signed records: %w", err)
	}
	return nil
}
