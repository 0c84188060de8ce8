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
func (d *Directory) SignedRecords(ctx context.Context, user string) (all []*logpb.SignedRecord, err error) {
	wanted := &logpb.RecordSet{User: user}
	for {
		q := &logpb.RecordSets{Sets: []*logpb.RecordSet{wanted}, Bytes: signedRecordsPage}
		page, err := d.shards.OfUser(user).RecordSets(ctx, q)
		if errors.Is(err, shard.ErrUnsupported) {
			return nil, nil // the leader runs an earlier version, whose log has none
		}
		if err != nil {
			return nil, err
		}
		set := page.GetSets()[0]
		if all = append(all, set.GetRecords()...); !set.GetMore() {
			return all, nil
		}
		wanted.After = all[len(all)-1].GetHash()
	}
}

// EraseSignedRecords removes a user's signed records in all regions, except those that others need: see
// kept_records.go. If too many remain until the upgrade is finalized, the error is a refusal with state.Unsupported.
func (d *Directory) EraseSignedRecords(ctx context.Context, user string) error {
	records, err := d.SignedRecords(ctx, user)
	if len(records) == 0 {
		return err
	}
	sh := d.shards.OfUser(user)
	if _, err := sh.Execute(ctx, &logpb.Command{EraseRecords: user}); err != nil {
		return err
	}
	if records, err = d.SignedRecords(ctx, user); err != nil {
		return err
	}
	kept := &logpb.RecordSet{User: user, Records: chooseKept(user, records)}
	if len(kept.GetRecords()) == len(records) {
		return nil
	}
	if _, err := sh.Execute(ctx, &logpb.Command{KeepRecords: kept}); err != nil {
		return fmt.Errorf("erase signed records: %w", err)
	}
	return nil
}
