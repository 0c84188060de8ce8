package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/edge/geodns"
)

func newGeoDNS() *cobra.Command {
	var (
		zone    geodns.Zone
		servers []string
		regions []string
		dir     string
	)
	c := &cobra.Command{
		Use:   "geodns --zone NAME --ns NAME --region 'NAME LAT,LON ADDRESS ...' --out DIR",
		Short: "Generate a DNS zone that directs clients to the nearest region",
		Long: `Generate a PowerDNS zone and settings that direct clients to the nearest region: DIR/ZONE.yaml and
DIR/ZONE.conf. PowerDNS checks each address every few seconds and omits those that are not ready.
Each region also gets its own name in the zone. The check for the shared name adds ?dns to the URL,
so a drained region leaves that name and keeps its own.

This requires PowerDNS 4.7 or later with the geoip backend, and a GeoIP database. DIR must be a
directory that the PowerDNS configuration includes.`,
		Example: `  parley geodns --out /etc/powerdns/pdns.d --zone chat.example.net \
    --ns ns1.example.net --ns ns2.example.net \
    --region 'us-east 39.04,-77.49 198.51.100.1 198.51.100.2 2001:db8:1::1' \
    --region 'eu-west 53.35,-6.26 203.0.113.1 203.0.113.2'`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			for _, text := range servers {
				ns, err := geodns.ParseNameServer(text)
				if err != nil {
					return usagef("--ns: %w", err)
				}
				zone.NS = append(zone.NS, ns)
			}
			for _, text := range regions {
				r, err := geodns.ParseRegion(text)
				if err != nil {
					return usagef("--region: %w", err)
				}
				zone.Regions = append(zone.Regions, r)
			}
			files, err := zone.Write(dir)
			if err != nil {
				return err
			}
			for _, name := range zone.UnresolvableNameServers() {
				warnf(cmd, "name server %s is inside the zone, but has no address, so resolvers may not reach it. "+
					"Add its addresses, as in --ns '%[1]s 192.0.2.53'", name)
			}
			return printf(cmd, "%s\n", strings.Join(files, "\n"))
		},
	}
	f := c.Flags()
	f.StringVar(&zone.Name, "zone", "", "DNS `NAME` that clients connect to")
	f.StringArrayVar(&servers, "ns", nil, "a name `SERVER`'s name, and its addresses if it is in the zone; repeatable")
	f.StringVar(&zone.ACMEChallenge, "acme-challenge", "", "`NAME` outside the zone to point _acme-challenge CNAMEs to")
	f.StringArrayVar(&regions, "region", nil, "a `REGION`'s name, coordinates and addresses; repeatable")
	f.StringVar(&zone.Check, "check", "", "`URL` of the health check at each address (default: https://ZONE/readyz)")
	f.StringVar(&zone.Database, "database", "/var/lib/GeoIP/GeoLite2-City.mmdb", "GeoIP database `FILE` for PowerDNS")
	f.StringVar(&dir, "out", "", "`DIR` to write the files to")
	requireFlags(c, "zone", "ns", "region", "out")
	return c
}
