package config

import (
	"errors"
	"reflect"
)

// Document collects the errors in a YAML file of another package, in the form of the configuration's errors.
type Document struct{ reader reader }

// DecodeDocument sets the struct that v points to from the content of a file. Unknown keys are errors.
func DecodeDocument(file string, data []byte, v any) *Document {
	d := &Document{reader{file: file, keyPositions: make(map[string]string)}}
	d.reader.decodeDocument(data, reflect.ValueOf(v).Elem(), "")
	return d
}

// Fail adds an error about a key, such as regions[0].name.
func (d *Document) Fail(key, format string, args ...any) { d.reader.fail(key, format, args...) }

// Err returns an error with a line for each invalid value, or nil if there is none.
func (d *Document) Err() error { return errors.Join(d.reader.errors...) }
