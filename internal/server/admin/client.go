package admin

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/text/escape"
)

// Client calls the admin API of a node. It sends the credential in the environment, or else a local node's own.
type Client struct {
	URL  string       // of the node's admin listener
	HTTP *http.Client // nil for one that connects directly

	// IsExact allows the name of a future user, although an existing one differs only in case.
	IsExact bool
}

// DefaultURL is the admin listener of a local node with the default settings.
const DefaultURL = "http://127.0.0.1:9080"

// WrongPortHint ends the error for a command that was sent to another port of a node.
const WrongPortHint = "use the admin.listen port, 9080 by default"

// ErrInvalidURL is returned if Client.URL is not an HTTP URL.
var ErrInvalidURL = errors.New("want a URL such as " + DefaultURL)

// ErrReadOnly is returned if a request needs full access, and the credential is read-only.
var ErrReadOnly = errors.New(ReadOnlyCredential)

// RequestTimeout limits requests whose duration does not depend on the amount of data.
const RequestTimeout = time.Minute

// directClient ignores HTTP_PROXY and redirects, so that the credential and the request go only to Client.URL.
var directClient = &http.Client{
	Transport: &http.Transport{
		DialContext:     (&net.Dialer{Timeout: 30 * time.Second}).DialContext,
		IdleConnTimeout: 30 * time.Second,
	},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// NodeHeader marks the responses of an admin listener.
const NodeHeader = "Parley-Admin"

// LocalURL returns the URL at which commands on a node's machine reach the address in its admin.listen.
func LocalURL(listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return "http://" + listen // the configuration was validated
	}
	if ip := net.ParseIP(host); host == "" || (ip != nil && ip.IsUnspecified()) {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port)
}

// call sends a request, and returns the JSON response.
func call[Response any](ctx context.Context, c *Client, path string, req any) (Response, error) {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	return callWithoutTimeout[Response](ctx, c, path, req)
}

func callWithoutTimeout[Response any](ctx context.Context, c *Client, path string, req any) (resp Response, err error) {
	body, err := c.post(ctx, path, req)
	if err != nil {
		return resp, err
	}
	defer func() { _ = body.Close() }() // it has been read
	err = json.NewDecoder(body).Decode(&resp)
	if errors.Is(err, io.EOF) || errors.As(err, new(*json.SyntaxError)) {
		err = fmt.Errorf("%s responded with a 2xx status, but not with a Parley node's JSON: %w", c.URL, err)
	}
	return resp, err
}

// post sends a request, and returns the response body, which may be large. The caller closes it.
func (c *Client) post(ctx context.Context, path string, req any) (io.ReadCloser, error) {
	body, err := json.Marshal(req)
	if err != nil {
		return nil, err
	}
	return c.send(ctx, path, http.Header{}, bytes.NewReader(body))
}

// send is post for any header and body.
func (c *Client) send(ctx context.Context, path string, header http.Header, body io.Reader) (io.ReadCloser, error) {
	base, err := url.Parse(c.URL)
	if err != nil || base.Scheme != "http" || base.Host == "" {
		return nil, fmt.Errorf("--admin %s: %w", c.URL, ErrInvalidURL)
	}

	secret, err := CredentialFromEnvironment()
	if err != nil {
		return nil, err
	}
	if secret == "" && !slices.Contains(OpenPaths, path) {
		var address string
		secret, address = c.findOwnCredential(ctx, base)
		base.Host = cmp.Or(address, base.Host)
	}

	path, query, _ := strings.Cut(path, "?")
	base.RawQuery = query
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, base.JoinPath(path).String(), body)
	if err != nil {
		return nil, err
	}
	request.Header = header
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set(ExactUserHeader, "true")
	if !c.IsExact {
		request.Header.Set(CheckUserHeader, "true")
	}
	if secret != "" {
		request.Header.Set("Authorization", "Bearer "+secret)
	}

	response, err := c.httpClient().Do(request)
	if err != nil {
		return nil, fmt.Errorf("cannot reach the node in --admin (any node in the region will do): %w", err)
	}

	isNode := response.Header.Get(NodeHeader) != ""
	if response.StatusCode < 300 && (isNode || !strings.HasPrefix(response.Header.Get("Content-Type"), "text/html")) {
		return response.Body, nil
	}

	text, err := io.ReadAll(io.LimitReader(response.Body, 4096))
	return nil, errors.Join(err, response.Body.Close(), c.explain(path, response, strings.TrimSpace(string(text))))
}

func (c *Client) httpClient() *http.Client { return cmp.Or(c.HTTP, directClient) }

// explain returns the error for the body of a failed response. It recognizes requests that went to the wrong port, and
// names any server that may not be a node.
func (c *Client) explain(path string, response *http.Response, message string) error {
	switch message {
	case "404 page not found": // from net/http
		if path == WANPath {
			return fmt.Errorf("%s is not a parley dev node: set --admin to its client port plus 1000", c.URL)
		}
		return fmt.Errorf("%s does not support this command (404 Not Found): "+
			"set --admin to the admin.listen address of a node that runs this version", c.URL)
	case ReadOnlyCredential:
		return ErrReadOnly
	case "404 not found", "Client sent an HTTP request to an HTTPS server.": // from package web, and with edge.tls
		return errors.New("this is the edge.listen port: " + WrongPortHint)
	}

	if response.Header.Get(NodeHeader) != "" || strings.HasSuffix(message, WrongPortHint) {
		return errors.New(message)
	}

	if message == "" || strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") {
		message = "check that --admin is a node's admin.listen address"
	}
	return fmt.Errorf("%s responded with %s: %.300s", c.URL, escape.Line(response.Status), escape.Line(message))
}
