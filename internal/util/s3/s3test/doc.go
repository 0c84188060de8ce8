// Package s3test is an object store in memory that deviates from Amazon S3 as other services do.
package s3test
