package processtest

import "github.com/stretchr/testify/require"

// useDrain drains a region, and puts it back before its clients are sent away. The roster keeps the ended drain.
func (w *releasedWorld) useDrain() {
	region := w.Regions[2].Name
	drained := parley(w.t, "admin", "--admin", w.Regions[0].Nodes[0].Admin,
		"drain", "--region", region, "--reason", "new disks", "--timeout", "0s")
	require.Contains(w.t, drained.Errors, region+" is drained") // it exits with 1, because clients remain
	w.runAdmin("drain", "--region", region, "--undo")
}
