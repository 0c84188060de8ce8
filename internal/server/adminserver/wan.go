package adminserver

import (
	"context"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/transport/wan"
)

// wanRoute is served only by the nodes of parley dev, so it is not in routes.
var wanRoute = route{admin.WANPath, fullAccess, operatorsOnly, jsonHandler((*Backend).changeWAN)}

func (b *Backend) changeWAN(_ context.Context, c admin.WANChange) (_ struct{}, err error) {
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
