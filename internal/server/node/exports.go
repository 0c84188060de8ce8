package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/region/export"
)

// exportsPart sends the region's events to export targets. It starts even without any, because a reload can add some.
func exportsPart(n *Node) part {
	var exporter *export.Exporter
	return part{
		start: func(context.Context) error {
			cfg := export.Config{Node: n.cfg.Node, AppendEvent: wire.AppendEvent, Logger: n.log}
			exporter = export.New(cfg, n.region, n.waitForLeadership)
			exporter.SetTargets(n.loaded.exportTargets)
			n.metrics.register(exporter)
			return nil
		},
		status: func(s *report.Sources) { s.Exports = exporter.Backlogs },
		reload: func(r *reload) {
			exporter.SetTargets(r.loaded.exportTargets)
			r.inUse.Export = r.next.Export
			r.claim("export")
		},
		close: func() error {
			exporter.Close()
			return nil
		},
	}
}

// readExportTargets reads the secrets and certificates of the export targets. The error has a line for each target
// that cannot be used.
func readExportTargets(cfg *config.Config) ([]export.Target, error) {
	targets := make([]export.Target, len(cfg.Export))
	var errs []error
	for i, c := range cfg.Export {
		secret, secretErr := textfile.ReadSecret(c.SecretFile)
		ca, caErr := readOptionalFile(c.CAFile)
		targets[i] = export.Target{
			Name:     c.Name,
			URL:      c.URL,
			Queue:    c.Queue,
			Batch:    c.Batch,
			Exchange: c.Exchange,
			Topic:    c.Topic,
			SASL:     c.SASL,
			Place:    cfg.ExportPlace(i),
			Secret:   secret,
			CA:       ca,
		}

		err := cmp.Or(settingError("secret_file", secretErr), settingError("ca_file", caErr))
		if err == nil {
			err = targets[i].Check()
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("export[%d].%w", i, err))
		}
	}

	return targets, errors.Join(errs...)
}
