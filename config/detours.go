package config

// Detours has the settings for traffic between two regions that passes through a third one.
type Detours struct {
	Enabled bool     `yaml:"enabled"` // this region takes and carries detours
	Via     []string `yaml:"via"`     // the regions that may carry detours, which may include this one; empty for all
}
