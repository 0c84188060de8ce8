package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/worldtest"
)

func TestDeliveryMetricsExistBeforeTheFirstMessage(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		metrics := w.get(w.aa.nodes.Admin().URL + "/metrics")
		for _, from := range w.Regions {
			require.Contains(t, metrics, `parley_event_seconds_count{from="`+from.Name+`",node="aa-1",region="aa"} 0`)
		}
	})
}
