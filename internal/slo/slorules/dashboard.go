package slorules

import (
	"encoding/json"
	"io"
)

// object is a JSON object.
type object map[string]any

// Dashboard writes a dashboard for import into Grafana. Grafana asks for the data source during the import.
func Dashboard(out io.Writer) error {
	source := object{"type": "prometheus", "uid": "${source}"}
	const perRow, wide, high = 3, 8, 8 // Grafana's page is 24 wide
	var panels []object
	y := 0
	add := func(p object, x, y, w, h int) {
		p["id"], p["gridPos"] = len(panels)+1, object{"x": x, "y": y, "w": w, "h": h}
		panels = append(panels, p)
	}

	for _, s := range sections() {
		add(object{"type": "row", "title": s.title, "collapsed": false, "panels": []object{}}, 0, y, perRow*wide, 1)
		y++
		for i, c := range s.charts {
			add(c.panel(source), i%perRow*wide, y+i/perRow*high, wide, high)
		}
		y += (len(s.charts) + perRow - 1) / perRow * high
	}

	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(object{
		"title":         "Parley",
		"uid":           "parley",
		"tags":          []string{"parley"},
		"schemaVersion": 39,
		"editable":      true,
		"refresh":       "30s",
		"timezone":      "utc",
		"graphTooltip":  1, // a line at the pointer in all charts
		"time":          object{"from": "now-6h", "to": "now"},
		"templating": object{"list": []object{
			{"name": "source", "label": "Data source", "type": "datasource", "query": "prometheus"},
			{
				"name":       "region",
				"label":      "Region",
				"type":       "query",
				"datasource": source,
				"refresh":    2,
				"sort":       1,
				"multi":      true,
				"includeAll": true,
				"allValue":   ".*",
				"query":      object{"query": "label_values(parley_ready, region)", "refId": "region"},
				"current":    object{"text": []string{"All"}, "value": []string{"$__all"}},
			},
		}},
		"panels": panels,
	})
}

// panel returns the chart in Grafana's format.
func (c chart) panel(source object) object {
	targets := make([]object, len(c.lines))
	for i, l := range c.lines {
		targets[i] = object{
			"refId":        string(rune('A' + i)),
			"datasource":   source,
			"editorMode":   "code",
			"expr":         l.expr,
			"legendFormat": l.name,
			"range":        !c.gauge,
			"instant":      c.gauge,
		}
	}

	kind := "timeseries"
	options := object{
		"legend":  object{"displayMode": "list", "placement": "bottom"},
		"tooltip": object{"mode": "multi", "sort": "desc"},
	}
	defaults := object{
		"unit":   c.unit,
		"min":    0,
		"custom": object{"lineWidth": 2, "fillOpacity": 0, "showPoints": "auto", "spanNulls": false},
	}

	if c.gauge {
		kind = "bargauge"
		options = object{
			"orientation":   "horizontal",
			"displayMode":   "basic",
			"reduceOptions": object{"calcs": []string{"lastNotNull"}},
		}
		defaults = object{
			"unit": c.unit,
			"min":  0,
			"max":  1,
			"thresholds": object{"mode": "absolute", "steps": []object{
				{"color": "red", "value": nil}, {"color": "orange", "value": .0001}, {"color": "blue", "value": .25},
			}},
		}
	}

	return object{
		"type": kind, "title": c.title, "description": c.help, "datasource": source, "targets": targets,
		"fieldConfig": object{"defaults": defaults, "overrides": []object{}}, "options": options,
	}
}
