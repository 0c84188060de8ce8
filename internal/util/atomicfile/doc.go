// Package atomicfile replaces files atomically and durably. Readers see either the old content or the new, even after
// a crash. If several writers replace a file at once, the last to finish wins.
//
// The temporary file is NAME.NUMBER.part. It's visible, unlike those of libraries such as renameio, because a killed
// export leaves a user's messages in it. A later write of the same file removes it once it's an hour old.
package atomicfile
