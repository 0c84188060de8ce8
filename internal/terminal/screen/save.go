package screen

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/region/event"
)

const errIncomplete = userError("The download was incomplete. Try again.")

func (r *row) hasFiles() bool { return r != nil && !r.deleted && len(r.Files) > 0 }

// saveLatest saves the files of the latest loaded message that has any, in the folder that the input names.
func (m *model) saveLatest([]string) (tea.Cmd, error) {
	c := m.currentConversation()
	if c == nil {
		return nil, errNoConversation
	}

	folder := m.arguments()
	if path, rest := cutPath(folder); rest == "" && !exists(expandHome(folder)) {
		folder = path
	}
	if info, err := os.Stat(expandHome(folder)); folder != "" && (err != nil || !info.IsDir()) {
		return nil, userError(folder + " isn't a folder.")
	}

	for _, r := range slices.Backward(c.rows()) {
		if r.hasFiles() {
			return nil, m.save(r, expandHome(folder))
		}
	}
	return nil, userError("No recent message has a file. Scroll back to one, select it with Tab, and press s.")
}

// saveChosen saves the files of the chosen message.
func (m *model) saveChosen() {
	err := error(userError("This message has no files."))
	if r := m.chosenRow(); r.hasFiles() {
		err = m.save(r, "")
	}
	if err != nil {
		m.showError(err)
	}
}

// save starts saving a message's files in a folder, by default that for downloads.
func (m *model) save(r *row, folder string) (err error) {
	if folder == "" {
		if folder, err = downloadsFolder(); err != nil {
			return fileError(err)
		}
	}

	x := &transfer{conv: r.Conv, files: r.Files}
	download := func(ctx context.Context, i int) (io.ReadCloser, error) {
		if x.conv.IsEncrypted() {
			return m.encryption.Download(ctx, x.conv, r.fileKeys[i])
		}
		return m.client.Download(ctx, x.conv, x.files[i].ID)
	}

	m.startTransfer(x, func(ctx context.Context, progress progressFunc) answerMsg {
		var path string
		for i, file := range x.files {
			content, err := download(ctx, i)
			if err == nil {
				path, err = saveFile(ctx, content, file, folder, func(n int64) { progress(i, n) })
			}
			if err != nil {
				return func(m *model) tea.Cmd {
					m.showFailure("save "+oneLine(file.Name), fileError(err))
					return nil
				}
			}
		}

		return func(m *model) tea.Cmd {
			if len(x.files) > 1 {
				path = filesText(x.files) + " in " + folder
			}
			m.showNote("Saved %s", path)
			return nil
		}
	})
	return nil
}

// downloadsFolder returns the user's folder for downloads, and creates it if necessary. The working directory would be
// a bad default: the sender chooses the name, such as Makefile.
func downloadsFolder() (string, error) {
	folder := os.Getenv("XDG_DOWNLOAD_DIR")
	if folder == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", userError("You have no home directory. Use /save FOLDER.")
		}
		folder = filepath.Join(home, "Downloads")
	}
	return folder, os.MkdirAll(folder, 0o700)
}

// saveFile copies a download into a folder, closes it, and returns the path. The file gets its name once it is
// complete. It runs in a transfer.
func saveFile(
	ctx context.Context, content io.ReadCloser, file event.File, folder string, progress func(int64),
) (string, error) {
	defer content.Close()

	part, err := os.CreateTemp(folder, ".parley-*.part")
	if err != nil {
		return "", err
	}
	defer os.Remove(part.Name())

	n, err := io.Copy(io.MultiWriter(part, &progressWriter{report: progress}), io.LimitReader(content, file.Size+1))
	if errors.Is(err, io.ErrUnexpectedEOF) || (err == nil && n != file.Size) {
		err = errIncomplete
	}
	if err == nil {
		err = part.Sync()
	}
	if err := cmp.Or(err, part.Close(), ctx.Err()); err != nil {
		return "", err
	}

	path, err := reserveName(folder, safeName(file.Name))
	if err != nil {
		return "", err
	}
	if err := os.Rename(part.Name(), path); err != nil {
		return "", errors.Join(err, os.Remove(path))
	}
	return path, nil
}

// progressWriter reports how many bytes were written to it.
type progressWriter struct {
	written int64
	report  func(int64)
}

// Write implements io.Writer.
func (w *progressWriter) Write(p []byte) (int, error) {
	w.written += int64(len(p))
	w.report(w.written)
	return len(p), nil
}
