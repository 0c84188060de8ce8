package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/keyring"
)

// No lock spans the nodes, and not all stores have conditional writes. So a file can be removed while it is rewritten.
// A removal deletes its content, its description and its content again. A rewrite replaces the description and then the
// content, and deletes each object again if the other is missing afterward. No object survives, however these steps
// interleave. After a crash between two of them, half a file may remain, which can't be opened and is removed by the
// next sweep.
//
// A removed file can also be stored again, just as the rewrite deletes one of its objects. So the rewrite marks the
// file as leaving first (see give_up.go). A region that stores or confirms a file checks afterward that it has no mark
// and is whole. Otherwise the copy that it came from stays, and the region fetches the file again. A backup checks its
// files in the same way, and is tried again.

// Reencrypt is one pass of a rotation: it rewrites all files that aren't stored with the primary key. See
// keyring.Rotation. Only the leader of shard 0 calls it, one pass at a time.
func (f *Files) Reencrypt(ctx context.Context, primary keyring.ID, report func(keyring.Counts)) error {
	v := f.unplacedVault()
	if err := v.reencryptMarker(ctx, primary, f.cfg.Now()); err != nil {
		return err
	}

	pass, err := f.census.Count(ctx, v.bucket, v.keys, primary)
	if err != nil {
		return err
	}
	pass.vault.damage = f.damage
	report(pass.Counts())

	if len(pass.stale) > 0 { // a rewrite may undo a concurrent recordConvs
		defer f.wasRewritten.Store(true)
	}
	return pass.Rewrite(ctx, report)
}

// Census determines which key each object in a bucket is stored with. It remembers the objects that had the primary
// key, so a later count reads only new objects. The zero value is ready to use, by one goroutine at a time.
type Census struct {
	primary keyring.ID
	seed    maphash.Seed
	current map[uint64]struct{} // hashes of listed objects
}

// Pass is the work that a Census has found.
type Pass struct {
	vault   vault
	primary keyring.ID

	mu     sync.Mutex
	counts keyring.Counts
	stale  map[string][]keyring.ID // the keys of the objects to rewrite, by the name of their file's content
}

// Count counts the objects of a bucket, or of a backup of files, by key.
func (c *Census) Count(ctx context.Context, b Bucket, keys *keyring.Keyring, primary keyring.ID) (*Pass, error) {
	if c.current == nil || c.primary != primary {
		*c = Census{primary: primary, seed: maphash.MakeSeed(), current: make(map[uint64]struct{})}
	}

	p := &Pass{
		vault:   vault{bucket: b, keys: keys},
		primary: primary,
		counts:  keyring.Counts{},
		stale:   map[string][]keyring.ID{},
	}
	current := make(map[uint64]struct{}, len(c.current))
	counting, ctx := errgroup.WithContext(ctx)
	counting.SetLimit(maxSettling)

	count := func(o Stored) (err error) {
		hash := maphash.String(c.seed, fmt.Sprint(o.Name, " ", o.Bytes, " ", o.Written.UnixNano()))
		key := primary
		if _, ok := c.current[hash]; !ok {
			if key, err = p.vault.keyOf(ctx, o.Name); err != nil {
				return ignoreMissing(err)
			}
		}
		if slices.Contains(keys.LostKeys(), key) { // no pass can rewrite it
			return nil
		}

		p.mu.Lock()
		defer p.mu.Unlock()
		p.counts[key]++
		if key == primary {
			current[hash] = struct{}{}
		} else if !strings.HasPrefix(o.Name, uploadDir) { // a rewrite could revive an upload, which ends within a day
			name := contentName(o.Name)
			p.stale[name] = append(p.stale[name], key)
		}
		return nil
	}

	for _, dir := range []string{uploadDir, copyDir, fileDir} { // in the direction in which content moves
		for o, err := range b.List(ctx, dir) {
			if err != nil {
				return nil, cmp.Or(counting.Wait(), err)
			}
			if o.Bytes > 0 && (dir == uploadDir || contentName(o.Name) != "") {
				counting.Go(func() error { return count(o) })
			}
		}
	}
	if err := counting.Wait(); err != nil {
		return nil, err
	}

	c.current = current
	return p, nil
}

// contentName returns the name of the content to which an object of a kept or cached file belongs, or else "".
func contentName(name string) string {
	content := strings.TrimSuffix(name, infoSuffix)
	if _, id, _ := strings.Cut(content, "/"); HomeOf(id) == "" {
		return ""
	}
	return content
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// keyOf returns the key with which an object is stored, even if that key is missing.
func (v vault) keyOf(ctx context.Context, name string) (keyring.ID, error) {
	ctx, cancel := context.WithTimeout(ctx, pieceTimeout)
	defer cancel()
	object, err := v.bucket.Open(ctx, name)
	if err != nil {
		return 0, err
	}
	defer object.Close()

	header, err := (&source{Object: object}).header()
	key, hasHeader := keyring.StreamKey(header)
	switch {
	case err != nil || !hasHeader:
		return keyring.Plaintext, err
	case strings.HasSuffix(name, infoSuffix) || v.keys.Authenticates(header, associatedData(name)):
		return key, nil
	case strings.HasPrefix(name, uploadDir): // an imitated header, or a missing key that the description reports
		return keyring.Plaintext, nil
	}

	var d description
	if _, err := v.readJSON(ctx, name+infoSuffix, &d); err == nil && d.Size == object.Size() {
		return keyring.Plaintext, nil
	}
	return key, ctx.Err()
}

// Counts returns the number of objects by key.
func (p *Pass) Counts() keyring.Counts {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.counts)
}

// Leave excludes some files from Rewrite, and returns how many of their objects it would have rewritten. Objects whose
// key is missing no longer count.
func (p *Pass) Leave(isLeft func(id string) bool) (left int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for name, keys := range p.stale {
		if !isLeft(path.Base(name)) {
			continue
		}

		for _, key := range keys {
			if p.vault.keys.Keys().Has(key) {
				left++
				continue
			}
			p.counts[key]--
			if p.counts[key] == 0 {
				delete(p.counts, key)
			}
		}
		delete(p.stale, name)
	}

	return left
}

// Rewrite stores the files with the primary key, and reports the counts after each object. It skips any file that it
// can't read, continues with the others, and returns the first error.
func (p *Pass) Rewrite(ctx context.Context, report func(keyring.Counts)) error {
	var rewriting errgroup.Group
	rewriting.SetLimit(maxSettling)
	for _, name := range slices.Sorted(maps.Keys(p.stale)) {
		if ctx.Err() != nil {
			break
		}

		rewriting.Go(func() error {
			began := time.Now()
			err := p.rewriteFile(ctx, name, func(former keyring.ID) {
				p.mu.Lock()
				defer p.mu.Unlock()
				if p.counts[former] > 0 { // unless it was replaced after the count
					p.counts[former]--
					p.counts[p.primary]++
				}
				report(p.counts)
			})

			retry.Sleep(ctx, time.Since(began)) // leaves half of the time to users
			return ignoreMissing(err)
		})
	}
	return cmp.Or(rewriting.Wait(), ctx.Err())
}

// rewriteFile rewrites the description and the content of a file, and calls done with the former key of each.
func (p *Pass) rewriteFile(ctx context.Context, name string, done func(former keyring.ID)) error {
	v := p.vault
	info := name + infoSuffix
	small, cancel := context.WithTimeout(ctx, pieceTimeout)
	defer cancel()

	var d description
	_, err := v.readJSON(small, info, &d)
	if errors.Is(err, ErrNotFound) {
		return p.rewriteOrphan(ctx, name, done)
	}
	if err != nil {
		return err
	}

	stored, err := v.openDescription(small, info)
	if err == nil {
		err = p.replace(small, info, stored, name, done)
	}
	if err != nil {
		return err
	}

	ctx, cancel = progress.WithTimeout(ctx, fileTimeout)
	defer cancel()
	if stored, err = v.openFile(ctx, name, d); err != nil {
		return err
	}
	return p.replace(ctx, name, stored, info, done)
}

// rewriteOrphan rewrites content that has no description, because its write was interrupted or is under way. Such
// content is never served, so it is harmless if the rewrite brings it back after a removal.
func (p *Pass) rewriteOrphan(ctx context.Context, name string, done func(former keyring.ID)) error {
	ctx, cancel := progress.WithTimeout(ctx, fileTimeout)
	defer cancel()
	content, err := p.vault.openByHeader(ctx, name) // an imitated header is an error, which changes nothing
	if err != nil {
		return err
	}
	if err := p.replace(ctx, name, content, name, done); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// replace writes an object again with the primary key, unless it already uses that key, and closes content. If the
// object other is missing afterward, the file was removed meanwhile, and replace removes what it has written.
func (p *Pass) replace(ctx context.Context, name string, content plaintext, other string, done func(keyring.ID)) error {
	defer content.Close()
	if content.key == p.primary {
		return nil
	}

	v := p.vault
	err := v.put(ctx, name, inOrder(content), content.Size())

	// Check even after an error, because the write may have taken effect.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pieceTimeout)
	defer cancel()
	missing := v.checkExists(ctx, other)
	if errors.Is(missing, fs.ErrNotExist) && other != name {
		return cmp.Or(v.takeBack(ctx, name, other), missing)
	}

	if err = cmp.Or(err, missing); err == nil {
		done(content.key)
	}
	return err
}

// takeBack removes a file's content or description, unless the other of the two objects exists.
func (v vault) takeBack(ctx context.Context, name, other string) error {
	return cmp.Or(whileLeaving(ctx, v.bucket, path.Base(contentName(name)), func() error {
		if err := v.checkExists(ctx, other); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return v.bucket.Remove(ctx, name)
	}))
}

// checkExists returns fs.ErrNotExist if an object is missing.
func (v vault) checkExists(ctx context.Context, name string) error {
	object, err := v.bucket.Open(ctx, name)
	if err != nil {
		return err
	}
	return object.Close()
}
