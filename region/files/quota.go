package files

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// Each upload has a charge from its creation until its content is removed: an empty object usage/OWNER/DAY/SIZE-ID. The
// charges are in the bucket with the files, so that all nodes count the same charges, whatever happens to the log.
//
// A node writes a charge first, and then adds up the owner's charges. Of two nodes that do so at the same time, at
// least one sees both charges, so they never exceed the quota together.

const (
	// minCharge is the minimum that a file counts toward the quota, which bounds the number of a user's files.
	minCharge = 64 << 10
	// maxCharging is how many users' charges a node adds up at a time, and chargeTimeout how long that may take.
	maxCharging, chargeTimeout = 32, 20 * time.Second
	// maxPastUsages is the number of owners whose usage on past days a node caches.
	maxPastUsages = 10_000
	// auditAge is the age from which a charge without an upload or a file is a leftover.
	auditAge = time.Hour
)

// errOverQuota is shown to users as it is.
var errOverQuota = refusalWith(sentence.FileOverQuota)

// payerOf returns the user toward whose quota and shares a user's files count: the creator of a bot, or else the user.
func (f *Files) payerOf(ctx context.Context, user string) string {
	r := f.region.Load()
	if r == nil {
		return cmp.Or(state.BotCreator(user), user)
	}
	return r.UserShard(user).LimitHolder(ctx, user)
}

// payer returns the user who has the charge for a file.
func (d description) payer() string { return cmp.Or(d.Payer, earlierPayer(d.User)) }

// earlierPayer returns who has the charge for a file whose description names no payer.
func earlierPayer(user string) string {
	payer, _, _ := strings.Cut(user, ":")
	return payer
}

// setPayer sets who gets the charge for a file. It names them only if earlierPayer would be wrong.
func (f *Files) setPayer(ctx context.Context, d *description) {
	if payer := f.payerOf(ctx, d.User); payer != earlierPayer(d.User) {
		d.Payer = payer
	}
}

// usageFolder returns the folder with the charges of a payer. Its name has no user name, which may be "..".
func usageFolder(payer string) string {
	hash := sha256.Sum256([]byte(payer))
	return fmt.Sprintf("%s%x/", usageDir, hash[:16])
}

// dayOf returns the number of a day since 1970.
func dayOf(t time.Time) int64 { return t.Unix() / (24 * 60 * 60) }

// chargeName returns the name of the charge for an upload or its file.
func chargeName(d description) string {
	return fmt.Sprintf("%s%d/%d-%s", usageFolder(d.payer()), dayOf(time.UnixMilli(d.Uploaded)), d.Size, d.ID)
}

// parseCharge parses the name of a charge. bytes is the amount that counts toward the quota.
func parseCharge(name string) (day, bytes int64, id string) {
	size, id, _ := strings.Cut(path.Base(name), "-")
	bytes, _ = strconv.ParseInt(size, 10, 64) // chargeName has written both
	day, _ = strconv.ParseInt(path.Base(path.Dir(name)), 10, 64)
	return day, max(bytes, minCharge), id
}

// charge counts a new upload toward its user's quota, or returns errOverQuota. It also counts while there is no quota,
// so that an operator can set one later.
func (f *Files) charge(ctx context.Context, d description) error {
	ctx, cancel := progress.WithTimeout(ctx, chargeTimeout)
	defer cancel()

	// One at a time for each user, so that parallel uploads on this node don't refuse each other while one of them
	// fits.
	if err := f.charging.Acquire(ctx, d.payer()); err != nil {
		return fmt.Errorf("%w: %w", shard.ErrUnavailable, err)
	}
	defer f.charging.Release(d.payer())

	if err := f.putCharge(ctx, d); err != nil || f.cfg.UserBytes == 0 {
		return err
	}

	err := f.checkQuota(ctx, usageFolder(d.payer()))
	if errors.Is(err, errOverQuota) {
		f.metrics.refused.WithLabelValues("quota").Inc()
	}
	if err != nil {
		f.refund(ctx, d)
	}
	return err
}

func (f *Files) putCharge(ctx context.Context, d description) error {
	ctx, cancel := progress.WithTimeout(ctx, smallTimeout)
	defer cancel()
	return f.bucketError(f.cfg.Bucket.Put(ctx, chargeName(d), newBytes(nil), 0))
}

// refund removes a charge. A failure must not stop the removal of content: auditCharges finds the charge later.
func (f *Files) refund(ctx context.Context, d description) {
	ctx, cancel := progress.WithTimeout(context.WithoutCancel(ctx), smallTimeout)
	defer cancel()
	_ = f.bucketError(f.cfg.Bucket.Remove(ctx, chargeName(d))) // bucketError counts and logs a failure
}

// refundFile removes the charge of a kept file, which must still have its description.
func (f *Files) refundFile(ctx context.Context, id string) {
	if d, err := f.describe(ctx, fileDir+id); err == nil {
		f.refund(ctx, d)
	}
}

// abandon removes an upload with its charge, and the content that an interrupted Finish has stored. If the upload has
// become a file, both the file and its charge stay.
func (f *Files) abandon(ctx context.Context, d description) error {
	if err := f.removeUpload(ctx, d.ID); err != nil {
		return err
	}

	if _, err := f.describe(ctx, fileDir+d.ID); !errors.Is(err, ErrNotFound) {
		return err
	}
	if err := f.cfg.Bucket.Remove(ctx, fileDir+d.ID); err != nil {
		return f.bucketError(err)
	}
	f.refund(ctx, d)
	return nil
}

// expire removes an old object below uploadDir. With the description of an upload, it abandons all of the upload.
func (f *Files) expire(ctx context.Context, name string) error {
	var d description
	if strings.HasSuffix(name, uploadInfo) && f.read(ctx, name, &d) == nil {
		return f.abandon(ctx, d)
	}
	return f.cfg.Bucket.Remove(ctx, name)
}

// pastUsage is the sum of an owner's charges before a day. No uploads begin on those days any more, so it is an upper
// bound.
type pastUsage struct{ before, bytes int64 }

// checkQuota returns errOverQuota if the charges in a folder exceed the quota. It lists all charges once a day and
// before refusing an upload, and otherwise only the charges since yesterday: a user can have 100,000 files.
func (f *Files) checkQuota(ctx context.Context, folder string) error {
	today := dayOf(f.cfg.Now())
	f.mu.Lock()
	past := f.pastUsages[folder]
	f.mu.Unlock()

	if past.before == today-1 {
		day := func(n int64) string { return fmt.Sprintf("%s%d/", folder, n) }
		// Another node's clock may be ahead.
		_, recent, err := f.sumCharges(ctx, 0, day(today-1), day(today), day(today+1))
		if err != nil || past.bytes+recent <= f.cfg.UserBytes {
			return err
		}
	}

	earlier, recent, err := f.sumCharges(ctx, today-1, folder)
	if err != nil {
		return err
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.pastUsages) >= maxPastUsages {
		clear(f.pastUsages)
	}
	f.pastUsages[folder] = pastUsage{today - 1, earlier}

	if earlier+recent > f.cfg.UserBytes {
		return errOverQuota
	}
	return nil
}

// Usage returns how many bytes count toward the quota of a user and their bots in this region.
func (f *Files) Usage(ctx context.Context, user string) (int64, error) {
	_, bytes, err := f.sumCharges(ctx, 0, usageFolder(f.payerOf(ctx, user)))
	return bytes, err
}

// sumCharges adds up the charges below some prefixes: those before a day, and the others.
func (f *Files) sumCharges(ctx context.Context, since int64, prefixes ...string) (earlier, recent int64, err error) {
	for _, prefix := range prefixes {
		for o, err := range f.cfg.Bucket.List(ctx, prefix) {
			if err != nil {
				return 0, 0, f.bucketError(err)
			}
			if day, bytes, _ := parseCharge(o.Name); day < since {
				earlier += bytes
			} else {
				recent += bytes
			}
		}
	}
	return earlier, recent, nil
}

// auditCharges removes charges whose upload and file are gone: a node has crashed between two writes, or a version
// without quotas or an operator has removed the file. That takes a request for each charge, so it checks only the
// owners whose next upload could be refused.
func (f *Files) auditCharges(ctx context.Context) error {
	if f.cfg.UserBytes == 0 {
		return nil
	}

	usage := make(map[string]int64)
	for o, err := range f.cfg.Bucket.List(ctx, usageDir) {
		if err != nil {
			return f.bucketError(err)
		}
		_, bytes, _ := parseCharge(o.Name)
		usage[path.Dir(path.Dir(o.Name))] += bytes
	}

	for folder, bytes := range usage {
		if bytes+max(f.cfg.MaxBytes, minCharge) <= f.cfg.UserBytes {
			continue
		}
		for o, err := range f.cfg.Bucket.List(ctx, folder+"/") {
			if err == nil && f.cfg.Now().Sub(o.Written) > auditAge {
				err = f.removeIfLeftOver(ctx, o.Name)
			}
			if err != nil {
				return f.bucketError(err)
			}
		}
	}

	return nil
}

// removeIfLeftOver removes a charge that has neither an upload nor a file. It looks for the file again after the
// upload, which may have been finished in between.
func (f *Files) removeIfLeftOver(ctx context.Context, charge string) error {
	_, _, id := parseCharge(charge)
	for _, name := range []string{fileDir + id + infoSuffix, uploadDir + id + uploadInfo, fileDir + id + infoSuffix} {
		if err := f.read(ctx, name, &description{}); !errors.Is(err, ErrNotFound) {
			return err
		}
	}
	return f.cfg.Bucket.Remove(ctx, charge)
}
