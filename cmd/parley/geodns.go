package main

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/edge/geodns"
)

// geoDNSOptions are the flags of geodns. Those that are set override the file.
type geoDNSOptions struct {
	file      string
	zone      string
	servers   []string
	regions   []string
	challenge string
	check     string
	database  string
	out       string
}

func newGeoDNS() *cobra.Command {
	var o geoDNSOptions
	c := &cobra.Command{
		Use:   "geodns (--file FILE | --zone NAME --ns NAME --region 'NAME LAT,LON ADDRESS ...' --out DIR)",
		Short: "Generate a DNS zone that directs clients to the nearest region",
		Long: `Generate a PowerDNS zone and settings that direct clients to the nearest region: DIR/ZONE.yaml and
DIR/ZONE.conf. PowerDNS checks each address every few seconds and omits those that are not ready.
Each region also gets its own name in the zone. The check for the shared name adds ?dns to the URL,
so a drained region leaves that name and keeps its own.

Describe the zone with flags, or in a YAML file. Flags override the file, and paths in the file are
relative to its directory. The file can also set acme_challenge, check and database:

  zone: chat.example.net
  out: /etc/powerdns/pdns.d
  name_servers:
    - { name: ns1.example.net }
    - { name: ns2.chat.example.net, addresses: [192.0.2.53] }
  regions:
    - { name: eu-west, coordinates: [53.35, -6.26], addresses: [203.0.113.1, 203.0.113.2] }

This requires PowerDNS 4.7 or later with the geoip backend, and a GeoIP database. DIR must be a
directory that the PowerDNS configuration includes.`,
		Example: `  parley geodns --file geodns.yaml
  parley geodns --out /etc/powerdns/pdns.d --zone chat.example.net \
    --ns ns1.example.net --ns ns2.example.net \
    --region 'us-east 39.04,-77.49 198.51.100.1 198.51.100.2 2001:db8:1::1' \
    --region 'eu-west 53.35,-6.26 203.0.113.1 203.0.113.2'`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			zone, dir, err := o.load(cmd)
			if err != nil {
				return err
			}
			if err := o.override(&zone); err != nil {
				return err
			}

			files, err := zone.Write(dir)
			if err != nil {
				return err
			}
			for _, name := range zone.UnresolvableNameServers() {
				warnf(cmd, "name server %s is inside the zone, but has no address, so resolvers may not reach it. "+
					"Add its addresses to name_servers in the file, or use --ns '%[1]s ADDRESS'", name)
			}
			return printf(cmd, "%s\n", strings.Join(files, "\n"))
		},
	}
	f := c.Flags()
	f.StringVar(&o.file, "file", "", "YAML `FILE` that describes the zone")
	f.StringVar(&o.zone, "zone", "", "DNS `NAME` that clients connect to")
	f.StringArrayVar(&o.servers, "ns", nil, "name `SERVER`, with its addresses if it is in the zone; repeatable")
	f.StringArrayVar(&o.regions, "region", nil, "a `REGION`'s name, coordinates and addresses; repeatable")
	f.StringVar(&o.challenge, "acme-challenge", "", "`NAME` outside the zone to point _acme-challenge CNAMEs to")
	f.StringVar(&o.check, "check", "", "`URL` of the health check at each address (default: https://ZONE/readyz)")
	f.StringVar(&o.database, "database", "", "GeoIP database `FILE` (default: "+geodns.DefaultDatabase+")")
	f.StringVar(&o.out, "out", "", "`DIR` to write the files to")
	return c
}

// load returns the zone in the file, if there is one, and the directory to write to.
func (o *geoDNSOptions) load(cmd *cobra.Command) (geodns.Zone, string, error) {
	if o.file == "" {
		requireFlags(cmd, "zone", "ns", "region", "out")
		if err := cmd.ValidateRequiredFlags(); err != nil {
			return geodns.Zone{}, "", usagef("%w: set them, or use --file", err)
		}
		return geodns.Zone{}, o.out, nil
	}

	zone, dir, err := geodns.Load(o.file)
	if err != nil {
		return geodns.Zone{}, "", err
	}
	dir = cmp.Or(o.out, dir)
	if dir == "" {
		return geodns.Zone{}, "", usagef("--out: want a directory, because %s does not set out", o.file)
	}
	return zone, dir, nil
}

// override replaces the parts of a zone that the flags set.
func (o *geoDNSOptions) override(zone *geodns.Zone) error {
	zone.Name = cmp.Or(o.zone, zone.Name)
	zone.ACMEChallenge = cmp.Or(o.challenge, zone.ACMEChallenge)
	zone.Check = cmp.Or(o.check, zone.Check)
	zone.Database = cmp.Or(o.database, zone.Database)

	if len(o.servers) > 0 {
		zone.NS = nil
	}
	for _, text := range o.servers {
		ns, err := geodns.ParseNameServer(text)
		if err != nil {
			return usagef("--ns: %w", err)
		}
		zone.NS = append(zone.NS, ns)
	}

	if len(o.regions) > 0 {
		zone.Regions = nil
	}
	for _, text := range o.regions {
		r, err := geodns.ParseRegion(text)
		if err != nil {
			return usagef("--region: %w", err)
		}
		zone.Regions = append(zone.Regions, r)
	}
	return nil
}
