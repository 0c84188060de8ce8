package screen

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// transfers has the running uploads and downloads.
type transfers struct {
	list    []*transfer
	running sync.WaitGroup // counts their goroutines, which clean up after a cancellation
}

// transfer uploads or saves the files of a message.
type transfer struct {
	conv    event.Conv
	files   []event.File
	message *outgoing // that waits for the upload; nil for a download
	cancel  context.CancelFunc
	percent atomic.Int64
}

// progressFunc reports how many bytes of one of a transfer's files are done.
type progressFunc func(file int, bytes int64)

// startTransfer runs work on its own goroutine. The function that it returns is applied unless the transfer was
// canceled.
func (m *model) startTransfer(x *transfer, work func(context.Context, progressFunc) answerMsg) {
	ctx, cancel := context.WithCancel(m.ctx)
	x.cancel = cancel
	m.transfers.list = append(m.transfers.list, x)

	in := m.inbox
	progress := func(file int, bytes int64) {
		percent := min(100*(totalSize(x.files[:file])+bytes)/max(totalSize(x.files), 1), 99)
		if x.percent.Swap(percent) != percent {
			in.put(answerMsg(func(m *model) tea.Cmd {
				m.ending.lastAnswerAt = time.Now() // quitting waits for an upload that advances
				return nil
			}))
		}
	}

	m.transfers.running.Go(func() {
		defer cancel()
		finish := work(ctx, progress)
		in.put(answerMsg(func(m *model) tea.Cmd {
			i := slices.Index(m.transfers.list, x)
			if i < 0 {
				return nil
			}
			m.transfers.list = slices.Delete(m.transfers.list, i, i+1)
			return finish(m)
		}))
	})
}

// stopTransfers cancels transfers, and drops the messages that wait for them.
func (m *model) stopTransfers(which func(*transfer) bool) {
	m.transfers.list = slices.DeleteFunc(m.transfers.list, func(x *transfer) bool {
		if !which(x) {
			return false
		}
		x.cancel()
		if c := m.conversations[x.conv]; c != nil {
			c.outgoing = slices.DeleteFunc(c.outgoing, func(o *outgoing) bool { return o == x.message })
			c.version++
		}
		return true
	})
}

// cancelTransfer cancels the transfer in the status line, which is the latest.
func (m *model) cancelTransfer([]string) (tea.Cmd, error) {
	if len(m.transfers.list) == 0 {
		return nil, userError("No files are being uploaded or saved.")
	}
	last := m.transfers.list[len(m.transfers.list)-1]
	m.stopTransfers(func(x *transfer) bool { return x == last })
	m.showNote("Canceled %s.", filesText(last.files))
	return nil, nil
}

// transferText describes the latest transfer for the status line, or returns "".
func (m *model) transferText() string {
	n := len(m.transfers.list)
	if n == 0 {
		return ""
	}

	x, verb := m.transfers.list[n-1], "Saving"
	if x.message != nil {
		verb = "Uploading"
	}

	text := fmt.Sprintf("%s %d%%", verb, x.percent.Load())
	if m.listWidth() > 0 {
		text = fmt.Sprintf("%s %s %d%%", verb, m.cells.clip(filesText(x.files), m.width/4), x.percent.Load())
	}
	if n > 1 {
		text += fmt.Sprintf(" (+%d)", n-1)
	}
	return text + " · /cancel "
}

func totalSize(files []event.File) (n int64) {
	for _, f := range files {
		n += f.Size
	}
	return n
}

// filesText returns the name of a single file, or else the number of files.
func filesText(files []event.File) string {
	if len(files) == 1 {
		return oneLine(files[0].Name)
	}
	return count(len(files), "file")
}

// withFiles returns a message's text with a line for each file.
func withFiles(text string, files []event.File) string {
	for _, f := range files {
		if text != "" {
			text += "\n"
		}
		text += "(file: " + oneLine(f.Name) + ", " + sizeText(f.Size) + ")"
	}
	return text
}

// fileError returns an error of a transfer or of the file system in a form for errorText.
func fileError(err error) error {
	if refusal, ok := errors.AsType[*client.FileError](err); ok {
		return &wire.Error{Code: refusal.Code, Message: refusal.Detail}
	}
	if local, ok := errors.AsType[*fs.PathError](err); ok {
		return userError(fmt.Sprintf("Can't access %s (%s).", local.Path, local.Err))
	}
	if _, ok := errors.AsType[net.Error](err); ok {
		return userError(offlineText(err))
	}
	return err
}
