package s3test

import (
	"bytes"
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/s3"
)

// Quirks are the ways in which a store differs from Amazon S3.
type Quirks struct {
	RefusesMissingDeletes bool // with 404
	IgnoresConditions     bool // of a write
	RefusesConditions     bool // of a write, with 501
	RefusesUploadListings bool // with 501
	RefusesFirstWrite     bool // with 409, as on a file system when a deletion removes the directory meanwhile
}

// ForEach runs a test with each kind of store.
func ForEach(t *testing.T, test func(*testing.T, *Store)) {
	t.Helper()
	for name, quirks := range map[string]Quirks{
		"Google Cloud Storage": {RefusesMissingDeletes: true, IgnoresConditions: true},
		"Backblaze B2":         {RefusesConditions: true},
		"minimal":              {RefusesConditions: true, RefusesUploadListings: true},
	} {
		t.Run(name, func(t *testing.T) { test(t, New(quirks)) })
	}
}

// Store is a server with one bucket. It takes one multipart upload per key, with its parts in order.
type Store struct {
	// Before, if set, is called before each request is served.
	Before func(*http.Request)

	quirks  Quirks
	mu      sync.Mutex
	objects map[string]object
	parts   map[string][]byte // of incomplete uploads, by key
}

type object struct {
	Key          string
	Size         int
	LastModified time.Time
	content      []byte
}

const bucket = "chat"

// New returns an empty store.
func New(quirks Quirks) *Store {
	return &Store{quirks: quirks, objects: make(map[string]object), parts: make(map[string][]byte)}
}

// Bucket returns a client of the store. It uses no network, so it works in a bubble.
func (s *Store) Bucket(t *testing.T) *s3.Bucket {
	t.Helper()
	client, err := minio.New("store.test", &minio.Options{
		Creds:     credentials.NewStaticV4("operator", "secret", ""),
		Secure:    true, // otherwise bodies come in signed chunks
		Region:    "us-east-1",
		Transport: s,
	})
	require.NoError(t, err)
	return s3.NewBucket(client, bucket, "parley/")
}

// Keys returns the keys of all objects, sorted.
func (s *Store) Keys() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.objects))
}

// RoundTrip implements http.RoundTripper.
func (s *Store) RoundTrip(r *http.Request) (*http.Response, error) {
	if s.Before != nil {
		s.Before(r)
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}

	var body []byte
	if r.Body != nil {
		defer r.Body.Close()
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			return nil, err
		}
	}

	w := httptest.NewRecorder()
	s.serve(w, r, body)
	response := w.Result()
	response.Request = r
	return response, r.Context().Err()
}

// ServeHTTP implements http.Handler, for clients without TLS. They send bodies in signed chunks.
func (s *Store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("X-Amz-Decoded-Content-Length") != "" {
		r = r.Clone(r.Context())
		r.Body = io.NopCloser(httputil.NewChunkedReader(r.Body))
	}
	response, err := s.RoundTrip(r)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer response.Body.Close()
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	_, _ = io.Copy(w, response.Body) // the client may have left
}

func (s *Store) serve(w http.ResponseWriter, r *http.Request, body []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()

	key := strings.TrimPrefix(r.URL.Path, "/"+bucket+"/")
	o, exists := s.objects[key]
	listsUploads := r.URL.Query().Has("uploads")
	isConditional := r.Method == http.MethodPut && r.Header.Get("If-None-Match") != ""

	switch {
	case listsUploads && r.Method == http.MethodPost, r.URL.Query().Has("uploadId"):
		s.serveMultipart(w, r, key, body)
	case listsUploads && s.quirks.RefusesUploadListings, isConditional && s.quirks.RefusesConditions:
		refuse(w, http.StatusNotImplemented, minio.NotImplemented)
	case isConditional && exists && !s.quirks.IgnoresConditions:
		refuse(w, http.StatusPreconditionFailed, minio.PreconditionFailed)
	case listsUploads:
		_, _ = io.WriteString(w, "<ListMultipartUploadsResult/>") // a recorder never fails
	case key == "":
		s.list(w, r.URL.Query().Get("prefix"))
	case r.Method == http.MethodPut && s.quirks.RefusesFirstWrite:
		s.quirks.RefusesFirstWrite = false
		refuse(w, http.StatusConflict, "ExistingObjectIsDirectory")
	case r.Method == http.MethodPut:
		s.objects[key] = object{key, len(body), time.Now(), body}
	case r.Method == http.MethodDelete && (exists || !s.quirks.RefusesMissingDeletes):
		delete(s.objects, key)
		w.WriteHeader(http.StatusNoContent)
	case !exists:
		refuse(w, http.StatusNotFound, minio.NoSuchKey)
	default:
		http.ServeContent(w, r, "", o.LastModified, bytes.NewReader(o.content))
	}
}

func (s *Store) serveMultipart(w http.ResponseWriter, r *http.Request, key string, body []byte) {
	content := s.parts[key]
	delete(s.parts, key)

	switch {
	case r.Method == http.MethodPut:
		s.parts[key] = slices.Concat(content, body)
	case r.Method == http.MethodDelete:
		w.WriteHeader(http.StatusNoContent)
	case r.URL.Query().Has("uploads"):
		_, _ = io.WriteString(w, "<Result><UploadId>1</UploadId></Result>") // a recorder never fails
	default:
		s.objects[key] = object{key, len(content), time.Now(), content}
		_, _ = io.WriteString(w, "<Result><Bucket>"+bucket+"</Bucket></Result>")
	}
}

func (s *Store) list(w io.Writer, prefix string) {
	var result struct {
		XMLName  xml.Name `xml:"ListBucketResult"`
		Contents []object
	}
	for _, key := range slices.Sorted(maps.Keys(s.objects)) {
		if strings.HasPrefix(key, prefix) {
			result.Contents = append(result.Contents, s.objects[key])
		}
	}
	_ = xml.NewEncoder(w).Encode(result) // only plain fields
}

func refuse(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	_ = xml.NewEncoder(w).Encode(minio.ErrorResponse{Code: code}) // only plain fields
}
