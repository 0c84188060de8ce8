package s3

import (
	"context"
	"io"

	"github.com/minio/minio-go/v7"
)

const (
	// streamBytes is the size up to which an object is cheap enough to send again as a whole.
	streamBytes = 128 << 20
	// maxRequestBytes is the largest object that Amazon S3 takes in one request.
	maxRequestBytes = 5 << 30
	// maxMultipart bounds the multipart uploads to a bucket. Each buffers a part, usually of 16 MiB.
	maxMultipart = 4
	// unsizedPartBytes allows for 625 GiB of content whose size is unknown. The client would buffer 528 MiB.
	unsizedPartBytes = 64 << 20
)

// Upload writes the object with a key. size is -1 if it is unknown.
//
// Most objects are streamed in one request, without a buffer. A large one goes in buffered parts, so that a failed
// request repeats only one part. While all buffers are taken, it is streamed too, or waits if it is too large for that.
func (b *Bucket) Upload(ctx context.Context, key string, content io.Reader, size int64) error {
	if size < 0 || size > maxRequestBytes {
		return b.UploadInParts(ctx, key, content, size)
	}

	isMultipart := size > streamBytes && b.multipart.TryAcquire(1)
	if isMultipart {
		defer b.multipart.Release(1)
	}
	return b.upload(ctx, key, content, size, isMultipart)
}

// UploadInParts is Upload for content that is expensive to produce again. It waits for a buffer.
func (b *Bucket) UploadInParts(ctx context.Context, key string, content io.Reader, size int64) error {
	if err := b.multipart.Acquire(ctx, 1); err != nil {
		return err
	}
	defer b.multipart.Release(1)
	return b.upload(ctx, key, content, size, true)
}

func (b *Bucket) upload(ctx context.Context, key string, content io.Reader, size int64, isMultipart bool) error {
	options := minio.PutObjectOptions{ContentType: "application/octet-stream", DisableMultipart: !isMultipart}
	if size < 0 {
		options.PartSize = unsizedPartBytes
	}
	_, err := b.PutObject(ctx, b.Name, key, content, size, options)
	return err
}
