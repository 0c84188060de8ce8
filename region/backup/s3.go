package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/parley-chat/parley/internal/util/s3"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/files"
)

// S3Config has the address of an S3-compatible store and the credentials for it.
type S3Config = s3.Config

// S3 is a prefix in a bucket of an S3-compatible store.
type S3 struct{ bucket *s3.Bucket }

var _ Target = (*S3)(nil)

// NewS3 returns a target without connecting to it. It fails if there are no credentials.
func NewS3(cfg S3Config) (*S3, error) {
	b, err := s3.Open(cfg)
	if err != nil {
		return nil, err
	}
	return &S3{b}, nil
}

// List implements Target.
func (s *S3) List(ctx context.Context, region string) ([]StoredBackup, error) {
	found := make(map[string]*StoredBackup)
	backupOf := func(key string) (b *StoredBackup, file string) {
		name, file, _ := strings.Cut(strings.TrimPrefix(key, s.bucket.Prefix), "/")
		if found[name] == nil {
			start, ok := parseName(name, region)
			if !ok {
				return nil, ""
			}
			found[name] = &StoredBackup{Name: name, Began: start}
		}
		return found[name], file
	}

	for o := range s.list(ctx, s.bucket.Prefix+region+"-") {
		if o.Err != nil {
			return nil, s.explain(o.Err)
		}
		if b, file := backupOf(o.Key); b != nil {
			b.Bytes += o.Size
			b.IsComplete = b.IsComplete || file == commitlog.BackupFile
		}
	}

	incomplete, err := s.bucket.IncompleteUploads(ctx, s.bucket.Prefix+region+"-")
	if err != nil {
		return nil, s.explain(err)
	}
	for _, key := range incomplete {
		backupOf(key)
	}

	all := make([]StoredBackup, 0, len(found))
	for _, b := range found {
		all = append(all, *b)
	}
	slices.SortFunc(all, func(a, b StoredBackup) int { return a.Began.Compare(b.Began) })
	return all, nil
}

// Write implements Target.
func (s *S3) Write(
	ctx context.Context, name, region, label string, shards int, copyOf commitlog.CopyOf,
) (b commitlog.Backup, err error) {
	put := func(file string, content io.Reader, size int64) error {
		if err := ctx.Err(); err != nil { // another node may make backups now
			return err
		}
		return s.explain(s.bucket.UploadInParts(ctx, s.bucket.Prefix+name+"/"+file, content, size))
	}

	if err = put(logFile, strings.NewReader(label), int64(len(label))); err == nil {
		b, err = commitlog.PutBackup(region, shards, copyOf, put)
	}
	if err != nil {
		cleaning, cancel := context.WithTimeout(context.WithoutCancel(ctx), removeTimeout)
		defer cancel()
		_ = s.Remove(cleaning, name) // on failure, the next backup removes it
	}

	return b, err
}

// Replace implements Target. After a crash, a removed backup may have this file, but it counts as incomplete.
func (s *S3) Replace(ctx context.Context, name, file string, content io.Reader, size int64) error {
	err := files.NewS3(s.bucket).Put(ctx, name+"/"+file, content, size)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), removeTimeout)
	defer cancel()
	isComplete, failure := commitlog.IsBackup(s.Open(ctx, name))
	if failure == nil && !isComplete {
		return cmp.Or(s.Remove(ctx, name), fs.ErrNotExist)
	}
	return cmp.Or(err, failure)
}

// removeTimeout bounds the time for removing the files of a failed backup.
const removeTimeout = 5 * time.Second

// Remove implements Target. It removes the file that marks a backup as complete first.
func (s *S3) Remove(ctx context.Context, name string) error {
	prefix := s.bucket.Prefix + name + "/"
	if err := s.bucket.Remove(ctx, prefix+commitlog.BackupFile); err != nil {
		return s.explain(err)
	}

	for o := range s.list(ctx, prefix) {
		err := o.Err
		if err == nil {
			err = s.bucket.Remove(ctx, o.Key)
		}
		if err != nil {
			return s.explain(err)
		}
	}

	incomplete, err := s.bucket.IncompleteUploads(ctx, prefix)
	if err != nil {
		return s.explain(err)
	}
	for _, key := range incomplete {
		if err := s.bucket.RemoveIncompleteUpload(ctx, s.bucket.Name, key); err != nil && !s3.IsMissing(err) {
			return s.explain(err)
		}
	}

	return nil
}

// list returns all objects below a prefix.
func (s *S3) list(ctx context.Context, prefix string) iter.Seq[minio.ObjectInfo] {
	return s.bucket.ListObjectsIter(ctx, s.bucket.Name, minio.ListObjectsOptions{Prefix: prefix, Recursive: true})
}

// at returns another prefix in the same bucket.
func (s *S3) at(prefix string) *s3.Bucket {
	return s3.NewBucket(s.bucket.Client, s.bucket.Name, prefix)
}

// Open implements Target.
func (s *S3) Open(ctx context.Context, name string) fs.FS {
	prefix := s.bucket.Prefix
	if name != "" {
		prefix += name + "/"
	}
	return objects{s, ctx, prefix}
}

// Files implements Target.
func (s *S3) Files(region string, _ bool) (files.Bucket, error) {
	return files.NewS3(s.at(s.bucket.Prefix + FilesDir(region) + "/")), nil
}

// Parent implements Target.
func (s *S3) Parent() Target {
	prefix, _ := path.Split(strings.TrimSuffix(s.bucket.Prefix, "/"))
	return &S3{s.at(prefix)}
}

// Child implements Target.
func (s *S3) Child(name string) Target { return &S3{s.at(s.bucket.Prefix + name + "/")} }

// String implements Target.
func (s *S3) String() string { return "s3://" + path.Join(s.bucket.Name, s.bucket.Prefix) }

// explain adds the bucket's name to an error from the object store.
func (s *S3) explain(err error) error {
	if err == nil {
		return nil
	}
	if answer := minio.ToErrorResponse(err); answer.Code != "" {
		return fmt.Errorf("%s: %s: %w", s, answer.Code, err)
	}
	return fmt.Errorf("%s: %w", s, err)
}

// objects are the files below a prefix.
type objects struct {
	*S3

	ctx    context.Context // stored because the methods of fs.FS take no context
	prefix string
}

// Open implements fs.FS.
func (o objects) Open(name string) (fs.File, error) {
	opened, err := o.bucket.GetObject(o.ctx, o.bucket.Name, o.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, o.explain(err)
	}

	info, err := opened.Stat()
	if minio.ToErrorResponse(err).StatusCode == http.StatusNotFound {
		err = fs.ErrNotExist
	}
	if err != nil {
		return nil, errors.Join(&fs.PathError{Op: "open", Path: o.prefix + name, Err: o.explain(err)}, opened.Close())
	}

	return openFile{opened, fileInfo{path.Base(info.Key), info.Size, info.LastModified}}, nil
}

// openFile is an open file of a backup.
type openFile struct {
	io.ReadCloser

	info fileInfo
}

// Stat implements fs.File.
func (f openFile) Stat() (fs.FileInfo, error) { return f.info, nil }

type fileInfo struct {
	name    string
	size    int64
	written time.Time
}

func (i fileInfo) Name() string       { return i.name }
func (i fileInfo) Size() int64        { return i.size }
func (i fileInfo) Mode() fs.FileMode  { return 0o400 }
func (i fileInfo) ModTime() time.Time { return i.written }
func (i fileInfo) IsDir() bool        { return false }
func (i fileInfo) Sys() any           { return nil }
