package textfile

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"os"

	encoding "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Read returns the content of a file, decoded as by Decode.
func Read(file string) ([]byte, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return Decode(data), nil
}

// NewReader returns a reader of the text in r, decoded to UTF-8 if it begins with a byte order mark. It waits for the
// first byte of r or an error. The reader does not delay lines of text.
func NewReader(r io.Reader) io.Reader {
	buffered := bufio.NewReader(r)
	first, err := buffered.Peek(1)
	if errors.Is(err, io.EOF) { // a terminal reports it only once
		return bytes.NewReader(nil)
	}
	if err != nil || first[0] < 0xef { // each mark begins with this byte or a higher one
		return buffered
	}
	return transform.NewReader(buffered, encoding.BOMOverride(transform.Nop))
}

// Decode returns text that begins with a byte order mark in UTF-8 without the mark, and all other data unchanged.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(encoding.BOMOverride(transform.Nop), data) // it replaces what is invalid
	return text
}

// KeyPair reads a certificate and its private key from PEM files.
func KeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := Read(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := Read(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}
