// Package s3 opens S3-compatible stores, for backups and for files, and evens out the differences between them. A store
// needs no conditional writes, but must list a new object immediately.
package s3
