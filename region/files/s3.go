package files

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"strings"

	"github.com/minio/minio-go/v7"

	"github.com/parley-chat/parley/internal/util/s3"
)

// s3Bucket is a prefix in a bucket of an S3-compatible store.
type s3Bucket struct{ *s3.Bucket }

// NewS3 returns a bucket without connecting to it.
func NewS3(b *s3.Bucket) Bucket { return s3Bucket{b} }

var _ Bucket = s3Bucket{}

// explain names the bucket in an error from the object store.
func (s s3Bucket) explain(err error) error {
	if err == nil {
		return nil
	}
	if s3.IsMissing(err) {
		return fs.ErrNotExist
	}
	return fmt.Errorf("%s: %w", s, err)
}

// Put implements Bucket.
func (s s3Bucket) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	return s.explain(s.Upload(ctx, s.Prefix+name, content, size))
}

// Create implements Bucket.
func (s s3Bucket) Create(ctx context.Context, name string, content []byte) error {
	return s.explain(s.Bucket.Create(ctx, s.Prefix+name, content))
}

// Open implements Bucket.
func (s s3Bucket) Open(ctx context.Context, name string) (Object, error) {
	object, err := s.GetObject(ctx, s.Name, s.Prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, s.explain(err)
	}
	info, err := object.Stat()
	if err != nil {
		return nil, errors.Join(s.explain(err), object.Close())
	}
	return remoteObject{object, info.Size}, nil
}

type remoteObject struct {
	*minio.Object

	size int64
}

func (o remoteObject) Size() int64 { return o.size }

// Remove implements Bucket.
func (s s3Bucket) Remove(ctx context.Context, name string) error {
	return s.explain(s.Bucket.Remove(ctx, s.Prefix+name))
}

// List implements Bucket.
func (s s3Bucket) List(ctx context.Context, prefix string) iter.Seq2[Stored, error] {
	return func(yield func(Stored, error) bool) {
		options := minio.ListObjectsOptions{Prefix: s.Prefix + prefix, Recursive: true}
		for o := range s.ListObjectsIter(ctx, s.Name, options) {
			if o.Err != nil {
				yield(Stored{}, s.explain(o.Err))
				return
			}
			if !yield(Stored{Name: strings.TrimPrefix(o.Key, s.Prefix), Bytes: o.Size, Written: o.LastModified}, nil) {
				return
			}
		}
	}
}

// String implements Bucket.
func (s s3Bucket) String() string { return "s3://" + strings.TrimSuffix(s.Name+"/"+s.Prefix, "/") }
