package wire

// Limits of Find.
const (
	MaxFound    = 50  // the highest Limit
	MaxFindText = 128 // bytes in Text
)
