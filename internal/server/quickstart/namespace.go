package quickstart

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"
)

const (
	requestTimeout = 30 * time.Second
	// maxResponseBytes is enough for the largest Secret, 1 MiB, in base64.
	maxResponseBytes = 4 << 20
)

var (
	errNotFound = errors.New("not found")
	errExists   = errors.New("already exists")
)

// files is the content of a Secret, by key.
type files map[string][]byte

// Namespace is a client for the Secrets in one namespace. Two requests don't justify Kubernetes' own client library.
type Namespace struct {
	secretsURL string
	token      string
	client     *http.Client
}

// OpenNamespace returns a pod's namespace on the API server at an address. dir has the service account's files.
func OpenNamespace(address, dir string) (*Namespace, error) {
	account, err := readFiles(dir, "namespace", "token", "ca.crt")
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(account["ca.crt"]) {
		return nil, fmt.Errorf("%s: want the cluster's certificate authority in ca.crt", dir)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	return &Namespace{
		secretsURL: fmt.Sprintf("https://%s/api/v1/namespaces/%s/secrets", address, account["namespace"]),
		token:      string(account["token"]),
		client:     &http.Client{Transport: transport, Timeout: requestTimeout},
	}, nil
}

// get returns the content of a Secret, or errNotFound.
func (n *Namespace) get(ctx context.Context, name string) (files, error) {
	content, err := n.send(ctx, http.MethodGet, "/"+url.PathEscape(name), nil)
	if err != nil {
		return nil, fmt.Errorf("get the Secret %s: %w", name, err)
	}
	return content, nil
}

// create creates a Secret, or returns errExists.
func (n *Namespace) create(ctx context.Context, name string, content files) error {
	body, err := json.Marshal(map[string]any{"metadata": map[string]string{"name": name}, "data": content})
	if err != nil {
		return err
	}
	if _, err := n.send(ctx, http.MethodPost, "", body); err != nil {
		return fmt.Errorf("create the Secret %s: %w", name, err)
	}
	return nil
}

func (n *Namespace) send(ctx context.Context, method, path string, body []byte) (files, error) {
	request, err := http.NewRequestWithContext(ctx, method, n.secretsURL+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+n.token)
	request.Header.Set("Content-Type", "application/json")

	response, err := n.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	var reply struct {
		Data    files  `json:"data"`
		Message string `json:"message"` // explains a failure
	}
	err = json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(&reply)
	switch response.StatusCode {
	case http.StatusOK, http.StatusCreated:
		return reply.Data, err
	case http.StatusNotFound:
		return nil, errNotFound
	case http.StatusConflict:
		return nil, errExists
	}
	return nil, errors.New(cmp.Or(reply.Message, response.Status))
}

// readFiles returns some of the files in a directory.
func readFiles(dir string, names ...string) (files, error) {
	found := make(files)
	for _, name := range names {
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		found[name] = content
	}
	return found, nil
}
