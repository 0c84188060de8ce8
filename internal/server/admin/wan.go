package admin

import (
	"context"
	"time"
)

// WANPath is the path of the command below.
const WANPath = "/wan"

// WANChange is a change to the emulated network between regions.
type WANChange struct {
	From          string        `json:"from"`
	To            string        `json:"to"`
	Cut           bool          `json:"cut,omitempty"`
	Reset         bool          `json:"reset,omitempty"`
	Delay         time.Duration `json:"delay,omitempty"`
	BandwidthKbit float64       `json:"bandwidth_kbit,omitempty"` // in each direction
	OneWay        bool          `json:"one_way,omitempty"`        // with Cut
	Isolate       string        `json:"isolate,omitempty"`        // a region, instead of the other fields
}

// ResetsAll reports whether the change restores all links.
func (c WANChange) ResetsAll() bool { return c.Reset && c.From == "" && c.To == "" }

// ChangeWAN changes the emulated network of parley dev.
func (c *Client) ChangeWAN(ctx context.Context, change WANChange) error {
	_, err := call[struct{}](ctx, c, WANPath, change)
	return err
}
