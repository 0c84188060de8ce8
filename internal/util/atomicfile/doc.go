// Package atomicfile replaces files atomically and durably. Readers see either the old content or the new, even after
// a crash. If several writers replace a file at once, the last to finish wins.
//
// Write and WriteFunc are for a node's data. They wrap renameio, which neither syncs the directory nor cleans up after
// a killed process. WriteOutput is for what a command saves. Like the parley binary, the package doesn't build for
// Windows.
package atomicfile
