package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/config/textfile"
	"github.com/parley-chat/parley/region/export"
)

// exportTargets reads the secrets and certificates of the export targets. The error has a line for each file that cannot
// be used.
func exportTargets(cfg *config.Config) ([]export.Target, error) {
	all := cfg.Export
	targets := make([]export.Target, len(all))
	var wrong []error
	for i, c := range all {
		t := export.Target{Name: c.Name, URL: c.URL, Queue: c.Queue, Batch: c.Batch, Exchange: c.Exchange, Topic: c.Topic}
		t.Place = cfg.ExportPlace(i)
		var err error
		for _, file := range []struct {
			key, name string
			content   *string
		}{{"secret_file", c.SecretFile, &t.Secret}, {"ca_file", c.CAFile, &t.CA}} {
			if file.name == "" || err != nil {
				continue
			}
			var text []byte
			if text, err = textfile.Read(file.name); err != nil {
				err = fmt.Errorf("%s: %w", file.key, err)
			}
			*file.content = strings.TrimSpace(string(text))
		}
		if err == nil {
			err = t.Check()
		}
		if err != nil {
			wrong = append(wrong, fmt.Errorf("export[%d].%w", i, err))
		}
		targets[i] = t
	}
	return targets, errors.Join(wrong...)
}
