package config

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/goccy/go-yaml"
)

// Load reads a node's configuration from a file, overrides it by the variables of environ ("NAME=value" each, as of
// os.Environ), sets the defaults and validates it. The error has a line for each invalid setting.
//
// Relative file names become absolute. They are relative to the file, or to the working directory if they come from a
// variable.
func Load(file string, environ []string) (*Config, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}

	c, r := Defaults(), &reader{file: file, keyPositions: make(map[string]string)}
	r.decodeDocument(data, reflect.ValueOf(c).Elem(), "")
	if err := c.resolve(filepath.Dir(file)); err != nil {
		return nil, err
	}

	r.overrideFrom(c, environ)
	if err := c.resolve("."); err != nil {
		return nil, err
	}

	// Checks need all keys, so they do not run after a key that could not be read.
	if len(r.errors) == 0 {
		c.complete()
		r.completeQuota(&c.Files)
		r.completeDirectory(c)
		r.check(c)
	}
	if len(r.errors) > 0 {
		return nil, errors.Join(r.errors...)
	}

	return c, nil
}

// resolve makes relative file names absolute.
func (c *Config) resolve(dir string) error {
	for _, name := range append(c.files(), c.directories()...) {
		if *name == "" || filepath.IsAbs(*name) {
			continue
		}
		abs, err := filepath.Abs(filepath.Join(dir, *name))
		if err != nil {
			return err
		}
		*name = abs
	}
	return nil
}

// YAML returns the configuration in the format that Load reads.
func (c *Config) YAML() ([]byte, error) {
	shown := *c
	shown.Store.URL = HidePasswords(c.Store.URL)
	text, err := yaml.MarshalWithOptions(&shown, yaml.Indent(2), yaml.IndentSequence(true))
	return append(bytes.TrimSpace(text), '\n'), err
}

// reader reads a configuration and collects its errors.
type reader struct {
	file         string
	variable     string            // the variable being read, or empty for the file
	keyPositions map[string]string // where each key was set: a line of the file, or a variable
	errors       []error
}

// position describes a line of the file or variable being read. Line 0 means the whole file.
func (r *reader) position(line int) string {
	if r.variable != "" {
		return r.variable
	}
	if line == 0 {
		return r.file
	}
	return fmt.Sprintf("%s:%d", r.file, line)
}

// fail adds an error about a key, with the position where it or its section was set.
func (r *reader) fail(key, format string, args ...any) {
	place := cmp.Or(r.keyPositions[""], r.position(0))
	for above := key; above != ""; above = above[:max(strings.LastIndexAny(above, ".["), 0)] {
		if at, ok := r.keyPositions[above]; ok {
			place = at
			break
		}
	}
	r.errors = append(r.errors, fmt.Errorf("%s: %s: %s", place, key, fmt.Sprintf(format, args...)))
}
