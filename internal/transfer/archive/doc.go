// Package archive writes the export of a user or a room: a ZIP file with JSON, HTML and the files of the messages.
// docs/operate/data-export.md describes its layout.
//
// # Guarantees
//
//   - The archive is written in one pass. Memory holds one page of events, and a few hundred bytes per entry.
//   - Whatever could not be read is listed in the manifest and on the front page. Both are written last, so an
//     interrupted archive has neither, and doesn't open.
//   - What users wrote stays text in HTML. Names yield paths that are valid on Linux, macOS and Windows, and that stay
//     inside the archive.
//   - No uploaded file has an extension with which a desktop or a browser would run it. The events have its real name.
//
// # Left to others
//
// Package exporter decides who gets which conversations, and reads them from the regions.
//
// # Ownership
//
// A Writer belongs to one goroutine.
package archive
