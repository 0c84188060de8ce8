package config

import (
	"crypto/sha256"
	"os"
	"reflect"
	"strings"
)

// Differences returns the settings in which two configurations differ, by their keys, in the order of the file.
func (c *Config) Differences(other *Config) []string {
	var keys []string
	theirs := settingsOf(reflect.ValueOf(other).Elem(), "")
	for i, s := range settingsOf(reflect.ValueOf(c).Elem(), "") {
		if !isSame(s.value, theirs[i].value) {
			keys = append(keys, s.key)
		}
	}
	return keys
}

// isSame reports whether two values mean the same. An empty list equals a missing one.
func isSame(a, b reflect.Value) bool {
	if k := a.Kind(); (k == reflect.Slice || k == reflect.Map) && a.Len() == 0 && b.Len() == 0 {
		return true
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}

// FileDigests returns a digest of the files that each setting names, by the setting's key. A missing file counts as
// empty.
func (c *Config) FileDigests() map[string][sha256.Size]byte {
	digests := make(map[string][sha256.Size]byte)
	add := func(key string, files ...string) {
		sum := sha256.New()
		for _, file := range files {
			text, _ := os.ReadFile(file)
			part := sha256.Sum256(text)
			sum.Write(part[:])
		}
		digests[key] = [sha256.Size]byte(sum.Sum(nil))
	}

	for _, s := range settingsOf(reflect.ValueOf(c).Elem(), "") {
		if strings.HasSuffix(s.key, "_file") {
			add(s.key, s.value.String())
		}
	}

	secrets := make([]string, len(c.Auth.Keys))
	for i, k := range c.Auth.Keys {
		secrets[i] = k.SecretFile
	}
	add("auth.keys", secrets...)

	var exports []string
	for _, t := range c.Export {
		exports = append(exports, t.SecretFile, t.CAFile)
	}
	add("export", exports...)

	return digests
}
