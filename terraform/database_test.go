package terraform

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPostgreSQLIsOpenToTheNodesOfAllRegions(t *testing.T) {
	network := called(t, open(t, "modules/region", region(t, "us-east")), "network")
	rules := planned(t, network, "aws_vpc_security_group_ingress_rule.postgres")
	for _, name := range []string{"us-east", "eu-west", "ap-south"} {
		require.Equal(t, int64(5432), integer(rules.GetAttr(name).GetAttr("from_port")).Int64())
		allowed := netip.MustParsePrefix(rules.GetAttr(name).GetAttr("cidr_ipv4").AsString())
		other := called(t, open(t, "modules/region", region(t, name)), "network")
		for key, want := range map[string]bool{"aws_subnet.private": true, "aws_subnet.public": false} {
			for _, subnet := range planned(t, other, key).AsValueMap() {
				require.Equal(t, want, allowed.Overlaps(netip.MustParsePrefix(subnet.GetAttr("cidr_block").AsString())))
			}
		}
	}
}
