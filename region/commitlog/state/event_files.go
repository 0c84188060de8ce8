package state

import (
	"bytes"
	"cmp"
	"errors"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The log knows which messages use a file, and which files were deleted. The region's file storage removes the deleted
// files, and reports them with the command removed_files.

// deletedFile is the value in tableFile of a message that was deleted.
var deletedFile = []byte{1}

// filesOf returns the files of an event. Earlier binaries ignore them, so entries before version 3 have none.
func (t *txn) filesOf(x *logpb.Event) []event.File {
	if t.version < versionFiles {
		return nil
	}
	return logpb.ToFiles(x.GetFiles())
}

// refuseMissingFiles refuses files that the sender has not uploaded: a session that does not find a file passes on only
// its ID.
func refuseMissingFiles(files []event.File) *coded.Error {
	for i := range files {
		if files[i].Name == "" {
			return refuseWith(coded.NotFound, sentence.FileUploadGone(files[i].ID)).Refusal
		}
	}
	return nil
}

func filePrefix(file string, conv event.Conv) []byte {
	return append(append(append([]byte{tableFile}, file...), 0), conv[:]...)
}

func fileUseKey(file string, conv event.Conv, id event.ID) []byte {
	return appendID(filePrefix(file, conv), id)
}

// recordFileUses records that event e uses its files. before lists the event's files until this change. If e has no
// files any more, the files in before are deleted. If e has become a duplicate, only its index entries are removed: the
// first event still uses the files.
func (t *txn) recordFileUses(e *event.Event, before []event.File) error {
	for i := range e.Files {
		if err := t.set(fileUseKey(e.Files[i].ID, e.Conv, e.ID()), nil); err != nil {
			return err
		}
	}
	if len(e.Files) > 0 {
		return nil
	}

	for i := range before {
		if e.Kind == event.KindDup {
			if err := t.delete(fileUseKey(before[i].ID, e.Conv, e.ID())); err != nil {
				return err
			}
		} else if err := t.deleteFile(before[i].ID, e.Conv, e.ID()); err != nil {
			return err
		}
	}
	return nil
}

func (t *txn) deleteFile(file string, conv event.Conv, id event.ID) error {
	if err := t.set(fileUseKey(file, conv, id), deletedFile); err != nil {
		return err
	}
	return t.set(append([]byte{tableDeletedFile}, file...), nil)
}

// removeFileUses updates the file index for an event that is removed with its replica. The message continues to exist,
// and its deletion must still find the files that this region stores. Copies of other regions' files are no longer
// needed.
func (t *txn) removeFileUses(e *event.Event) error {
	for i := range e.Files {
		file := e.Files[i].ID
		if event.RegionOf(file) == t.s.region {
			if err := t.set(append(idKey(tableRemovedFile, e.Conv, e.ID()), file...), nil); err != nil {
				return err
			}
			continue
		}

		if err := t.delete(fileUseKey(file, e.Conv, e.ID())); err != nil {
			return err
		}
		if err := t.set(append([]byte{tableDeletedFile}, file...), nil); err != nil {
			return err
		}
	}
	return nil
}

// deleteRemovedFiles deletes the files of an event that was removed with its replica.
func (t *txn) deleteRemovedFiles(conv event.Conv, id event.ID) error {
	prefix := idKey(tableRemovedFile, conv, id)
	var files []string
	err := t.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		files = append(files, string(key[len(prefix):]))
		return true, nil
	})
	if err != nil {
		return err
	}

	for _, file := range files {
		if err := t.deleteFile(file, conv, id); err != nil {
			return err
		}
		if err := t.delete(append(bytes.Clone(prefix), file...)); err != nil {
			return err
		}
	}
	return nil
}

// forgetFiles removes files from the list of DeletedFiles.
func (t *txn) forgetFiles(files []string) (Result, error) {
	for _, file := range files {
		if err := t.delete(append([]byte{tableDeletedFile}, file...)); err != nil {
			return Result{}, err
		}
	}
	return Result{}, nil
}

// DeletedFiles returns at most limit files that the region's file storage has to remove, unless another message uses
// them.
func (r Reader) DeletedFiles(limit int) (files []string, err error) {
	err = r.scan([]byte{tableDeletedFile}, []byte{tableDeletedFile + 1}, func(key, _ []byte) (bool, error) {
		files = append(files, string(key[1:]))
		return len(files) < limit, nil
	})
	return files, err
}

// FileUses returns the messages that use the given files, or did until they were deleted.
func (r Reader) FileUses(files []string) (uses []*logpb.FileUse, err error) {
	r, done := r.consistent()
	defer func() { err = errors.Join(err, done()) }()

	for _, file := range files {
		prefix := append(append([]byte{tableFile}, file...), 0)
		err = r.scan(prefix, keyAfter(prefix), func(key, value []byte) (bool, error) {
			id, err := decodeID(key, len(prefix)+len(event.Conv{}))
			if err != nil {
				return false, err
			}

			conv := event.Conv(key[len(prefix):])
			use := &logpb.FileUse{Id: file, Conv: conv[:], Message: id.String(), Deleted: len(value) > 0}
			uses = append(uses, use)
			if use.GetDeleted() {
				return true, r.describeDeletedUse(use, conv, id)
			}
			return true, r.describeFileUse(use, conv, id)
		})
		if err != nil {
			return nil, err
		}
	}
	return uses, nil
}

// describeFileUse adds the fields that determine where a message's file is stored.
func (r Reader) describeFileUse(use *logpb.FileUse, conv event.Conv, id event.ID) error {
	c, err := r.conversation(conv)
	if err != nil || c == nil {
		return err
	}

	use.Zone = c.zone.GetName()
	use.AllowedRegions = c.zone.GetRegions()
	use.HasMembers = c.membersAt(r.region) > 0
	e, err := r.Event(conv, id)
	if err != nil || e == nil {
		return err
	}

	use.Owner = cmp.Or(e.Forwarded, e.From)
	use.IsGone, err = r.IsGone(e)
	return err
}

// describeDeletedUse adds the fields that say how much the deletion of a message proves about its file.
func (r Reader) describeDeletedUse(use *logpb.FileUse, conv event.Conv, id event.ID) error {
	c, err := r.conversation(conv)
	if err != nil || c == nil || c.settings.IsDeleted() {
		return err
	}
	use.IsPartial = c.membersAt(r.region) == 0 || len(c.historyStart) > 0

	if c.expiredBefore == 0 {
		return nil
	}
	e, err := r.Event(conv, id)
	use.IsExpired = e == nil || e.Stamp.TS < c.expiredBefore || id.Seq <= c.expired.Get(id.Origin)
	if use.GetIsExpired() {
		use.Replicas = c.replicaRegions(r.region)
	}
	return err
}

// UsedFiles returns at most limit files that messages use, in the order of their IDs, after the ID after.
func (r Reader) UsedFiles(after string, limit int) (files []string, err error) {
	from := append(append([]byte{tableFile}, after...), 1)
	err = r.scan(from, []byte{tableFile + 1}, func(key, value []byte) (bool, error) {
		file, _, _ := bytes.Cut(key[1:], []byte{0})
		if len(value) == 0 && string(file) != after {
			after = string(file)
			files = append(files, after)
		}
		return len(files) < limit, nil
	})
	return files, err
}
