//go:build !linux

package drill

import (
	"context"
	"errors"
)

func refuseWrites(context.Context, *node) error { return errors.New("disk: this fault requires Linux") }
