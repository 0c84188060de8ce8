package request

import (
	"context"
	"encoding/base64"
	"maps"
	"slices"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Neither frame is shed under load: a removal must get through, and a sender needs the keys of the recipients. A bot
// that only reads has keys too.
var encryptionFrames = []declaration{
	declare(addRecords, serial, changePolicy.For(policy.Readers)).extraCost(addRecordsCost).route("POST /v1/records"),
	declare(getRecords, parallel, controlPolicy.For(policy.Readers)).
		extraCost(func(f *wire.GetRecords) int { return len(f.Sets) / 20 }).
		route("POST /v1/records/query"),
}

func addRecordsCost(f *wire.AddRecords) int {
	size := 0
	for _, record := range f.Records {
		size += len(record)
	}
	return size >> 14
}

func addRecords(ctx context.Context, s *Session, f *wire.AddRecords) (wire.ServerFrame, error) {
	add := &logpb.AddRecords{User: s.User}
	if f.Replace { // the log gets only the permission to use the set's reserve
		var err error
		if add.Reserve, err = s.warrant(); err != nil {
			return nil, err
		}
	}
	for _, text := range f.Records {
		mayOutlast := f.Conv.IsZero() && accounts.MayOutlastErasure(text)
		add.Records = append(add.Records, &logpb.SignedRecord{Text: text, OutlastsErasure: mayOutlast})
	}

	if f.Conv.IsZero() {
		_, err := s.Region.UserShard(s.User).Execute(ctx, &logpb.Command{AddRecords: add})
		return &wire.OK{Re: f.ID}, err
	}

	if !s.Scope.Permits(policy.Writers) {
		return nil, coded.Errorf(coded.Forbidden, "token: not permitted to write in this conversation")
	}
	add.Conv = f.Conv[:]
	return s.execute(ctx, f.ID, f.Conv, &logpb.Command{AddRecords: add})
}

// getRecords responds with a page of each set that differs from the client's copy. It leaves out the private
// records of other users, so a page may be empty although more follow.
func getRecords(ctx context.Context, s *Session, f *wire.GetRecords) (wire.ServerFrame, error) {
	response := &wire.Records{Re: f.ID, Sets: make([]wire.RecordSet, len(f.Sets))}
	for i, q := range f.Sets {
		if !q.Conv.IsZero() && !s.Scope.HasConv(q.Conv) {
			return nil, coded.Errorf(coded.Forbidden, "token: not permitted to access conversation %s", q.Conv)
		}
		if !q.Conv.IsZero() && s.lacksShard(q.Conv.Shard(len(s.Region.Shards()))) {
			return nil, s.checkKnownMember(q.Conv)
		}

		// Watching before reading misses no change.
		isWatched := f.Watch && s.recordWatches.add(s, wire.RecordsChanged{User: q.User, Conv: q.Conv})
		response.Sets[i] = wire.RecordSet{User: q.User, Conv: q.Conv, Watched: isWatched}
	}

	found, err := readSignedSets(ctx, s, f.Sets)
	if err != nil {
		return nil, err
	}

	room := wire.MaxRecordsBytes
	for i, x := range found {
		set := &response.Sets[i]
		after := f.Sets[i].After
		set.Digest = base64.RawURLEncoding.EncodeToString(x.GetDigest())
		set.More = x.GetMore()
		for _, record := range x.GetRecords() {
			if record.PageBytes() > room {
				set.More = true
				break
			}

			room -= record.PageBytes()
			after = base64.RawURLEncoding.EncodeToString(record.GetHash())
			if set.User == "" || set.User == s.User || !accounts.IsPrivateRecord(record.GetText()) {
				set.Records = append(set.Records, record.GetText())
			}
		}
		if set.More {
			set.After = after
		}
	}

	return response, nil
}

// readSignedSets returns a page of each set, in the order of the queries. It sends one query to each of their shards.
func readSignedSets(ctx context.Context, s *Session, queries []wire.RecordQuery) ([]*logpb.SignedSet, error) {
	shards := s.Region.Shards()
	sets := make([]*logpb.SignedSet, len(queries))
	byShard := make(map[int][]int)
	for i, q := range queries {
		number := event.UserShard(q.User, len(shards))
		sets[i] = (&logpb.SignedSet{User: q.User})
		if !q.Conv.IsZero() {
			number = q.Conv.Shard(len(shards))
			sets[i].Conv = q.Conv[:]
		}
		sets[i].Digest, _ = base64.RawURLEncoding.DecodeString(q.Digest) // package wire has checked both
		sets[i].After, _ = base64.RawURLEncoding.DecodeString(q.After)
		byShard[number] = append(byShard[number], i)
	}

	numbers := slices.Collect(maps.Keys(byShard))
	return sets, fanout.Do(ctx, shard.Timeout, numbers, func(ctx context.Context, n int) error {
		q := &logpb.SignedSets{Reader: s.User, Bytes: wire.MaxRecordsBytes}
		for _, i := range byShard[n] {
			q.Sets = append(q.Sets, sets[i])
		}

		page, err := shards[n].SignedSets(ctx, q)
		for j, x := range page.GetSets() {
			sets[byShard[n][j]] = x
		}
		return err
	})
}
