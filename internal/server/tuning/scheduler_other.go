//go:build !linux

package tuning

import "time"

// setTimerSlack does nothing: only Linux has the setting.
func setTimerSlack(time.Duration) {}
