package admin

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/transport/wan"
)

// wanRoute is served only by the nodes of parley dev, so it is not in routes.
var wanRoute = route{"/wan", fullAccess, operatorsOnly, jsonHandler((*Backend).changeWAN)}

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
	_, err := call[struct{}](ctx, c, wanRoute, change)
	return err
}

func (b *Backend) changeWAN(_ context.Context, c WANChange) (_ struct{}, err error) {
	switch {
	case c.Isolate != "":
		err = b.WAN.Isolate(c.Isolate)
	case c.Cut && c.OneWay:
		err = b.WAN.CutOneWay(c.From, c.To)
	case c.Cut:
		err = b.WAN.Cut(c.From, c.To)
	case c.ResetsAll():
		b.WAN.ResetAll()
	case c.Reset:
		err = b.WAN.Reset(c.From, c.To)
	case c.BandwidthKbit != 0:
		err = b.WAN.SetBandwidth(c.From, c.To, wan.Bandwidth(c.BandwidthKbit*float64(wan.Kbit)))
	default:
		err = b.WAN.SetDelay(c.From, c.To, c.Delay)
	}
	return struct{}{}, err
}
