package main

import (
	"archive/tar"
	"bytes"
	"encoding/pem"
	"fmt"
	"io"
	"os"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	// userID is the user and group that the program runs as: the ID of "nonroot" in many images.
	userID = 65532
	// dataDir is the one folder, besides /tmp, that this user may write to.
	dataDir = "/data"
)

// baseLayer has everything but the program. It is the same for all architectures, and for all releases with the same
// certificates.
func (r release) baseLayer() (v1.Layer, error) {
	license, err := os.ReadFile(r.license)
	if err != nil {
		return nil, err
	}
	return r.layer([]entry{
		{name: "data/", mode: 0o750, owner: userID},
		{name: "etc/", mode: 0o755},
		{name: "etc/group", mode: 0o644, content: fmt.Appendf(nil, "root:x:0:\nparley:x:%d:\n", userID)},
		{name: "etc/parley/", mode: 0o755},
		{
			name: "etc/passwd",
			mode: 0o644,
			content: fmt.Appendf(nil, "root:x:0:0:root:/:/sbin/nologin\nparley:x:%d:%d:Parley:%s:/sbin/nologin\n",
				userID, userID, dataDir),
		},
		{name: "etc/ssl/", mode: 0o755},
		{name: "etc/ssl/certs/", mode: 0o755},
		{name: "etc/ssl/certs/ca-certificates.crt", mode: 0o644, content: rootCertificates()},
		{name: "tmp/", mode: 0o1777},
		{name: "usr/", mode: 0o755},
		{name: "usr/share/", mode: 0o755},
		{name: "usr/share/doc/", mode: 0o755},
		{name: "usr/share/doc/parley/", mode: 0o755},
		{name: "usr/share/doc/parley/copyright", mode: 0o644, content: license},
	})
}

// programLayer has the program for an architecture.
func (r release) programLayer(arch string) (v1.Layer, error) {
	program, err := os.ReadFile(r.programs[arch])
	if err != nil {
		return nil, err
	}
	return r.layer([]entry{
		{name: "usr/", mode: 0o755},
		{name: "usr/bin/", mode: 0o755},
		{name: "usr/bin/parley", mode: 0o755, content: program},
	})
}

// entry is a file of a layer, or a folder where its name ends with a slash.
type entry struct {
	name    string
	mode    int64
	owner   int // user and group
	content []byte
}

// layer returns a layer with these entries, all of the release's date.
func (r release) layer(entries []entry) (v1.Layer, error) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, e := range entries {
		h := &tar.Header{
			Typeflag: tar.TypeReg,
			Name:     e.name,
			Mode:     e.mode,
			Uid:      e.owner,
			Gid:      e.owner,
			Size:     int64(len(e.content)),
			ModTime:  r.created,
		}
		if strings.HasSuffix(e.name, "/") {
			h.Typeflag = tar.TypeDir
		}
		if err := w.WriteHeader(h); err != nil {
			return nil, err
		}
		if _, err := w.Write(e.content); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive.Bytes())), nil }
	return tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer), tarball.WithCompressedCaching)
}

// rootCertificates returns Mozilla's root certificates as PEM. It leaves out those that are trusted for older
// certificates alone: a file cannot say so.
func rootCertificates() []byte {
	var text bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			_ = pem.Encode(&text, &pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}) // a buffer takes everything
		}
	}
	return text.Bytes()
}
