package slackimport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	// fileHost is the only host that gets a request.
	fileHost = "files.slack.com"
	// downloadTimeout bounds one attempt at a download.
	downloadTimeout = 10 * time.Minute
	// downloadAttempts is how often a download is tried before the import stops.
	downloadAttempts = 6
	// maxRetryAfter bounds the pause that Slack asks for.
	maxRetryAfter = 2 * time.Minute
	maxRedirects  = 5
)

func isAtSlack(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Scheme == "https" && u.Host == fileHost && u.User == nil
}

// downloader fetches files from Slack.
type downloader struct {
	client http.Client
	token  string
}

func newDownloader(base *http.Client, token string) *downloader {
	d := &downloader{token: token}
	if base != nil {
		d.client = *base
	}
	d.client.Timeout = downloadTimeout
	d.client.CheckRedirect = func(next *http.Request, earlier []*http.Request) error {
		if !isAtSlack(next.URL.String()) || len(earlier) > maxRedirects {
			return http.ErrUseLastResponse
		}
		return nil
	}
	return d
}

// download returns a file, of which it reads at most one byte more than limit. The error is a reason if Slack refuses
// the file. Any other failure is retried for a while.
func (d *downloader) download(ctx context.Context, address string, limit int64) (io.ReadCloser, int64, error) {
	delays := retry.New(time.Second, 30*time.Second)
	for attempt := 1; ; attempt++ {
		content, size, err := d.try(ctx, address, limit)
		if withURL, ok := errors.AsType[*url.Error](err); ok {
			err = withURL.Err // the URL may have a token
		}
		if err == nil || errors.As(err, new(reason)) || attempt == downloadAttempts || !delays.Wait(ctx) {
			return content, size, err
		}
	}
}

func (d *downloader) try(ctx context.Context, address string, limit int64) (io.ReadCloser, int64, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, 0, err
	}
	if d.token != "" {
		request.Header.Set("Authorization", "Bearer "+d.token)
	}

	response, err := d.client.Do(request)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = response.Body.Close() }() // it was only read

	switch status := response.StatusCode; {
	case status == http.StatusOK:
		return spool(io.LimitReader(response.Body, limit+1))
	case status == http.StatusTooManyRequests || status >= http.StatusInternalServerError:
		seconds, _ := strconv.ParseUint(response.Header.Get("Retry-After"), 10, 16)
		retry.Sleep(ctx, min(time.Duration(seconds)*time.Second, maxRetryAfter))
		return nil, 0, fmt.Errorf("%s responds with status %d", fileHost, status)
	case status == http.StatusNotFound || status == http.StatusGone:
		return nil, 0, withheldFile
	}
	return nil, 0, signInPage // Slack redirects to it
}

// spool copies a download to a temporary file, because an upload begins with its size, and can't start over.
func spool(content io.Reader) (io.ReadCloser, int64, error) {
	file, err := os.CreateTemp("", "parley-import-")
	if err != nil {
		return nil, 0, err
	}
	spooled := temporaryFile{file}
	size, err := io.Copy(file, content)
	if err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, 0, errors.Join(err, spooled.Close())
	}
	return spooled, size, nil
}

// temporaryFile is removed when it is closed.
type temporaryFile struct{ *os.File }

// Close implements io.Closer.
func (f temporaryFile) Close() error { return errors.Join(f.File.Close(), os.Remove(f.Name())) }
