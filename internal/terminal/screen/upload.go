package screen

import (
	"context"
	"fmt"
	"mime"
	"os"
	"path/filepath"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/region/event"
)

// attachments are the local files of an outgoing message. Its Files has the IDs of those that are uploaded.
type attachments struct {
	paths []string
	files []event.File
}

// upload sends the files and the text in the input, as a reply if the input is one.
func (m *model) upload([]string) (tea.Cmd, error) {
	if m.fileLimit == 0 && m.user != "" {
		return nil, userError("File sharing is turned off on this server.")
	}

	paths, text := splitUpload(m.arguments())
	if len(paths) > event.MaxFiles {
		return nil, userError(fmt.Sprintf("You can send up to %d files at a time.", event.MaxFiles))
	}

	a := attachments{paths: paths}
	for _, path := range paths {
		file, err := m.describeFile(path)
		if err != nil {
			return nil, err
		}
		a.files = append(a.files, file)
	}

	if err := m.postWith(a, event.KindMessage, text, m.target.id); err != nil {
		return nil, err
	}
	m.setTarget(target{})
	return nil, nil
}

// arguments returns the input after the name of its command, with the spaces as they were typed.
func (m *model) arguments() string {
	text := strings.TrimSpace(m.input.Value()[1:])
	return strings.TrimSpace(strings.TrimPrefix(text, strings.Fields(text)[0]))
}

// splitUpload returns the paths that the arguments of /upload begin with, and the text after them. The first may be a
// pattern. Several must all be absolute, like the paths of dropped files, so that no word is taken for a file.
func splitUpload(args string) (paths []string, text string) {
	if exists(expandHome(args)) { // spaces and quotes in a lone path need no protection
		return []string{expandHome(args)}, ""
	}

	path, text := cutPath(args)
	paths = []string{expandHome(path)}
	if matches := glob(paths[0]); !exists(paths[0]) && len(matches) > 0 {
		paths = matches
	}

	for {
		text = strings.TrimSpace(text)
		next, rest := cutPath(text)
		if !filepath.IsAbs(path) || !filepath.IsAbs(next) || !exists(next) {
			return paths, text
		}
		paths, text = append(paths, next), rest
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// describeFile returns the description of a local file, or why it can't be sent.
func (m *model) describeFile(path string) (event.File, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return event.File{}, fileError(err)
	case !info.Mode().IsRegular():
		return event.File{}, userError(path + " isn't a file.")
	case info.Size() == 0:
		return event.File{}, userError(path + " is empty.")
	case m.fileLimit > 0 && info.Size() > m.fileLimit:
		return event.File{}, userError(path + " is too large. The limit is " + sizeText(m.fileLimit) + ".")
	}
	return event.File{Name: info.Name(), Size: info.Size(), Type: mime.TypeByExtension(filepath.Ext(path))}, nil
}

// startUpload uploads the files that a message still lacks, and then sends it.
func (m *model) startUpload(o *outgoing) {
	x, from := &transfer{conv: o.Conv, files: o.files, message: o}, len(o.Files)
	m.startTransfer(x, func(ctx context.Context, progress progressFunc) answerMsg {
		var (
			done []e2e.File
			err  error
		)
		for i := from; i < len(x.files) && err == nil; i++ {
			var file e2e.File
			if file, err = m.uploadFile(ctx, o, i, progress); err == nil {
				done = append(done, file)
			}
		}

		return func(m *model) tea.Cmd {
			for _, file := range done {
				o.Files = append(o.Files, file.ID)
				if o.draft != nil {
					o.draft.Files = append(o.draft.Files, file)
				}
			}

			if err == nil {
				err = m.send(o)
			}
			if err != nil {
				return m.handleOutcome(outcomeMsg{o.Conv, o.Key, fileError(err)})
			}
			return nil
		}
	})
}

// uploadFile uploads one of a message's files, and returns its ID, with its key if it has one. It runs in a transfer.
func (m *model) uploadFile(ctx context.Context, o *outgoing, i int, progress progressFunc) (e2e.File, error) {
	f, err := os.Open(o.paths[i])
	if err != nil {
		return e2e.File{}, err
	}
	defer f.Close()

	if o.Conv.IsEncrypted() {
		return m.encryption.Upload(ctx, o.Conv, o.files[i], f, func(sent int64) { progress(i, sent) })
	}

	// The client takes a failed read for a failed connection, and would try again forever.
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	id, err := m.client.UploadFor(ctx, o.Conv, o.files[i], readerAtFunc(func(p []byte, at int64) (int, error) {
		n, err := f.ReadAt(p, at)
		if err != nil && at+int64(n) < o.files[i].Size {
			stop(userError(o.paths[i] + " has changed or can't be read. Upload it again."))
		}
		progress(i, at+int64(n))
		return n, err
	}))
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return e2e.File{ID: id}, err
}

// readerAtFunc implements io.ReaderAt.
type readerAtFunc func(p []byte, at int64) (int, error)

// ReadAt calls f.
func (f readerAtFunc) ReadAt(p []byte, at int64) (int, error) { return f(p, at) }
