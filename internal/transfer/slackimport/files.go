package slackimport

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/parley-chat/parley/internal/transfer/importer"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
)

// fileID matches the ID of a file in Slack.
var fileID = regexp.MustCompile(`^F[A-Z0-9]{6,20}$`)

// fileSources finds the content of files: in the archive, in a folder, or at Slack.
type fileSources struct {
	stored     map[string]entry // by ID
	downloader *downloader      // nil if nothing is downloaded
	granted    *slackFile       // the last one that Slack has sent
	maxBytes   int64            // 0 if the service stores no files
	isDryRun   bool
}

func newFileSources(a *archive, o Options, maxBytes int64) (*fileSources, error) {
	s := &fileSources{stored: make(map[string]entry), maxBytes: maxBytes, isDryRun: o.DryRun}
	if o.Downloads || o.Token != "" {
		s.downloader = newDownloader(o.HTTP, o.Token)
	}
	s.addStored(a)
	if o.FilesFolder == "" {
		return s, nil
	}
	folder, err := openFolder(o.FilesFolder)
	if err != nil {
		return nil, fmt.Errorf("--files: %w", err)
	}
	s.addStored(folder)
	return s, nil
}

// addStored finds files where the tools that complete an export put them: in a folder that is named after the ID, or
// with the ID at the start of the name.
func (s *fileSources) addStored(a *archive) {
	for _, e := range a.sorted() {
		name := path.Base(e.path)
		if end := strings.IndexAny(name, "-_. "); end >= 0 {
			name = name[:end]
		}
		if folder := path.Base(path.Dir(e.path)); fileID.MatchString(folder) {
			s.stored[folder] = e
		} else if fileID.MatchString(name) {
			s.stored[name] = e
		}
	}
}

// whySkipped returns the reason why a file isn't imported, as far as that is known without its content, or "".
func (s *fileSources) whySkipped(f slackFile) reason {
	stored, isStored := s.stored[f.ID]
	switch size := cmp.Or(stored.size, f.Size); {
	case f.Mode == "quip" || f.Mode == "canvas" || f.Mode == "list":
		return canvas
	case !isStored && (f.IsExternal || f.Mode == "external"):
		return externalFile
	case !isStored && f.URL+f.DownloadURL == "":
		return withheldFile
	case s.maxBytes == 0:
		return noFileStorage
	case size > s.maxBytes:
		return largeFile
	case isStored:
		return ""
	case !isAtSlack(f.source()):
		return otherHost
	case s.downloader == nil:
		return linkOnly
	}
	return ""
}

// upload copies a file to a region. The error is a reason if the import should continue without the file.
func (s *fileSources) upload(
	ctx context.Context, api *importer.Session, region, user string, f slackFile,
) (event.File, error) {
	file := event.File{Name: f.label(), Type: f.Type, Size: f.Size}
	if why := s.whySkipped(f); why != "" {
		return file, why
	}
	if _, isStored := s.stored[f.ID]; s.isDryRun && !isStored {
		return file, nil
	}

	content, size, err := s.open(ctx, f)
	if err != nil {
		return file, err
	}
	defer func() { _ = content.Close() }() // it was only read

	file.Size = size
	if s.isDryRun {
		return file, nil
	}

	file, err = api.Upload(ctx, region, user, file, content)
	if coded.CodeOf(err) == coded.Forbidden {
		return file, reason("files that this server refuses: " + strings.TrimPrefix(err.Error(), "file refused: "))
	}
	return file, err
}

// open returns the content of a file. If the stored copy is a sign-in page, it tries a download.
func (s *fileSources) open(ctx context.Context, f slackFile) (content io.ReadCloser, size int64, err error) {
	if e, isStored := s.stored[f.ID]; isStored {
		if content, err = e.open(); err == nil {
			content, err = s.check(f, content, e.size)
		}
		if !errors.As(err, new(reason)) || s.downloader == nil || !isAtSlack(f.source()) {
			return content, e.size, err
		}
	}

	if content, size, err = s.download(ctx, f); errors.Is(err, signInPage) && s.granted != nil {
		earlier, _, earlierErr := s.download(ctx, *s.granted)
		if errors.Is(earlierErr, signInPage) { // the remaining messages would lose their files for good
			return nil, 0, errors.New("the token for Slack no longer works: want a new one in --token-file")
		} else if earlierErr == nil {
			_ = earlier.Close() // it was only a test
		}
	}
	return content, size, err
}

func (s *fileSources) download(ctx context.Context, f slackFile) (content io.ReadCloser, size int64, err error) {
	if content, size, err = s.downloader.download(ctx, f.source(), s.maxBytes); err == nil {
		content, err = s.check(f, content, size)
	}
	if err == nil {
		s.granted = &f
	}
	return content, size, err
}

// check returns a file's content, or closes it and says why it is no use. A page that somebody has shared differs from
// a sign-in page by having the size that the export states.
func (s *fileSources) check(f slackFile, content io.ReadCloser, size int64) (io.ReadCloser, error) {
	buffered := bufio.NewReader(content)
	head, _ := buffered.Peek(512) // a later read reports a failure
	isPage := strings.HasPrefix(http.DetectContentType(head), "text/html")

	var why reason
	switch {
	case size == 0:
		why = emptyFile
	case size > s.maxBytes:
		why = largeFile
	case isPage && size != f.Size && (f.Size > 0 || f.Type != "text/html"):
		why = signInPage
	default:
		return struct {
			io.Reader
			io.Closer
		}{buffered, content}, nil
	}

	_ = content.Close() // it was only read
	return nil, why
}

func (f *slackFile) label() string {
	return cmp.Or(cleanName(unescapeMarkup(cmp.Or(f.Name, f.Title)), event.MaxFileName), "file")
}

func (f *slackFile) source() string { return cmp.Or(f.DownloadURL, f.URL) }

var (
	escapeMarkup   = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace
	unescapeMarkup = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">").Replace
	// unbracket keeps a title from ending its link early, since people's Markdown has no escapes.
	unbracket = strings.NewReplacer("[", "(", "]", ")").Replace
)

// title returns what a note calls a file. Slack escapes titles, and uses the URL for a linked file that has none.
func (f *slackFile) title() string {
	title := cmp.Or(cleanName(unescapeMarkup(f.Title), event.MaxFileName), f.label())
	if u, err := url.Parse(title); err == nil && u.Host != "" {
		if name := path.Base(u.Path); path.Ext(name) != "" {
			return cleanName(name, event.MaxFileName)
		}
		return "File at " + u.Hostname()
	}
	return title
}

// note returns a line in Slack's markup that stands for a file which isn't imported. It links to the file's page, since
// the address of its content may have a token.
func (f *slackFile) note() string {
	name, page := escapeMarkup(unbracket(f.title())), f.Permalink
	if (f.IsExternal || f.Mode == "external") && f.URL != "" && !isAtSlack(f.URL) {
		return "<" + escapeMarkup(f.URL) + "|" + name + ">"
	}
	if strings.HasPrefix(page, "https://") {
		name = "<" + escapeMarkup(page) + "|" + name + ">"
	}
	if f.Name+f.Title == "" {
		return "(file not imported)"
	}
	return name + " (file not imported)"
}
