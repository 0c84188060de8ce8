//go:build !linux

package main

import "time"

// setTimerSlack does nothing: only Linux has the setting.
func setTimerSlack(time.Duration) {}
