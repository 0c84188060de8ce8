// Package measurements stores the data of SLO reports in a shard's state.
//
// Measurements are stored as they were reported: by minute and by reporter. Readers add them up.
package measurements
