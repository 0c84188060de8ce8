package archive

import (
	"archive/zip"
	"compress/flate"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// A page ends after pageEvents events, or once their content has pageBytes.
const pageEvents, pageBytes = 2000, 4 << 20

// Source has what events refer to.
type Source interface {
	// OpenFile returns the content of a file.
	OpenFile(ctx context.Context, id string) (io.ReadCloser, error)
	// DisplayNames returns the display names of those users whose name is known.
	DisplayNames(ctx context.Context, users []string) map[string]string
}

// Writer writes an archive. After an error, the archive is unusable.
type Writer struct {
	// Manifest is written by Close. The caller may add to its Omissions until then.
	Manifest

	zip     *zip.Writer
	source  Source
	account *Account
	paths   map[string]string // of the files so far, by ID; "" if the content is missing
}

// NewWriter returns a Writer of the archive that m describes.
func NewWriter(out io.Writer, m Manifest, source Source) *Writer {
	m.Version, m.Conversations = version, []Conversation{}
	w := &Writer{Manifest: m, zip: zip.NewWriter(out), source: source, paths: make(map[string]string)}
	compressor, _ := flate.NewWriter(nil, flate.BestSpeed) // fails only for an invalid level
	w.zip.RegisterCompressor(zip.Deflate, func(out io.Writer) (io.WriteCloser, error) {
		compressor.Reset(out)
		return compressor, nil
	})
	return w
}

// create begins an entry. Even pictures are deflated, because some tools can't read a stored entry whose size follows
// its content.
func (w *Writer) create(path string) (io.Writer, error) {
	header := &zip.FileHeader{Name: path, Method: zip.Deflate, Modified: w.Created}
	header.SetMode(0o644)
	return w.zip.CreateHeader(header)
}

func (w *Writer) writeJSON(path string, value any) error {
	entry, err := w.create(path)
	if err != nil {
		return err
	}
	encoder := json.NewEncoder(entry)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(value)
}

func (w *Writer) writeHTML(path, template string, value any) error {
	entry, err := w.create(path)
	if err != nil {
		return err
	}
	return templates.ExecuteTemplate(entry, template, value)
}

// AddAccount adds a user's account and their profile picture, which may be empty.
func (w *Writer) AddAccount(a Account, picture []byte, pictureType string) error {
	if len(picture) > 0 {
		a.Picture = "profile-picture." + extensionOf(pictureType)
		entry, err := w.create(a.Picture)
		if err == nil {
			_, err = entry.Write(picture)
		}
		if err != nil {
			return err
		}
	}
	w.account = &a
	return w.writeJSON("account.json", a)
}

// AddConversation adds a conversation with its events, the oldest first, and their files.
func (w *Writer) AddConversation(ctx context.Context, c Conversation, events iter.Seq[Event]) error {
	if c.isEncrypted() {
		w.LeaveOutf("End-to-end encrypted messages and files are only included as ciphertext.")
	}

	var page []Event
	size, earlier := 0, make(pagesByMessage)
	for e := range events {
		if len(page) == pageEvents || size >= pageBytes {
			if err := w.addPage(ctx, &c, page, earlier, true); err != nil {
				return err
			}
			page, size = nil, 0
		}

		if e.Kind == event.KindMessage {
			c.Messages++
		}
		page, size = append(page, e), size+len(e.Text)+len(e.Data)
	}

	if len(page) > 0 {
		if err := w.addPage(ctx, &c, page, earlier, false); err != nil {
			return err
		}
	}
	w.Conversations = append(w.Conversations, c)
	return ctx.Err()
}

// addPage writes the files first, so that the page can say which of them are missing.
func (w *Writer) addPage(
	ctx context.Context, c *Conversation, events []Event, earlier pagesByMessage, hasNext bool,
) error {
	for _, e := range events {
		for i := range e.Files {
			if err := w.addFile(ctx, &e.Files[i]); err != nil {
				return err
			}
		}
	}

	pathOf := func(number int) string { return fmt.Sprintf("%s/%05d.json", directoryOf(*c), number) }
	p := page{Title: c.Title(), Topic: c.Topic, User: w.User, Number: len(c.Pages) + 1, Lines: linesOf(events)}
	p.IsEncrypted = c.isEncrypted()
	p.Names = w.source.DisplayNames(ctx, sendersOf(events))
	if p.Number > 1 {
		p.Previous = pathOf(p.Number - 1)
	}
	if hasNext {
		p.Next = pathOf(p.Number + 1)
	}

	path := pathOf(p.Number)
	c.Pages = append(c.Pages, path)
	earlier.link(p.Lines, path)
	if err := w.writeJSON(path, events); err != nil {
		return err
	}
	return w.writeHTML(strings.TrimSuffix(path, ".json")+".html", "page", p)
}

// addFile copies a file unless the archive has it, and sets its path. Only a failed write is an error.
func (w *Writer) addFile(ctx context.Context, f *File) error {
	var isKnown bool
	f.Path, isKnown = w.paths[f.ID]
	if isKnown {
		return nil
	}

	path := pathOf(*f)
	w.paths[f.ID] = ""
	content, err := w.source.OpenFile(ctx, f.ID)
	if err != nil {
		w.Missf("The file %s couldn't be read.", path)
		return ctx.Err()
	}
	defer func() { _ = content.Close() }() // it was only read

	entry, err := w.create(path)
	if err != nil {
		return err
	}

	out := &recordingWriter{Writer: entry}
	copied, err := io.Copy(out, content)
	switch {
	case out.err != nil:
		return out.err
	case err != nil || copied != f.Size:
		w.Missf("The file %s is cut off: only %d of its %d bytes could be read.", path, copied, f.Size)
	default:
		w.Files++
		f.Path, w.paths[f.ID] = path, path
	}
	return ctx.Err()
}

// recordingWriter tells the failed writes of a copy from its failed reads.
type recordingWriter struct {
	io.Writer
	err error
}

// Write implements io.Writer.
func (r *recordingWriter) Write(p []byte) (n int, _ error) {
	n, r.err = r.Writer.Write(p)
	return n, r.err
}

// Close completes the archive. It must not be called after an error.
func (w *Writer) Close() error {
	w.Complete = len(w.Missing) == 0
	if err := w.writeJSON(manifestPath, w.Manifest); err != nil {
		return err
	}
	if err := w.writeHTML("index.html", "index", index{w.Manifest, w.account}); err != nil {
		return err
	}
	return w.zip.Close()
}
