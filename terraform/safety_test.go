package terraform

import (
	"strings"
	"testing"

	"github.com/hashicorp/hcl/v2"
	"github.com/stretchr/testify/require"
	"github.com/zclconf/go-cty/cty"
)

func TestEveryModuleOutlastsAFailedMoveOfTheUsers(t *testing.T) {
	root := open(t, "modules/region", region(t, "us-east"))
	var modules, awaited []string
	for key := range root.blocks {
		if name, isModule := strings.CutPrefix(key, "module."); isModule {
			modules = append(modules, name)
		}
	}
	for _, module := range root.blocks["terraform_data.users"].Body.Attributes["depends_on"].Expr.Variables() {
		awaited = append(awaited, module[1].(hcl.TraverseAttr).Name)
	}
	require.ElementsMatch(t, modules, awaited)
}

func TestApplyNeverSwapsTheDiskOfARunningInstance(t *testing.T) {
	root := open(t, "modules/region", region(t, "us-east", "cockroach", database))
	for name, key := range map[string]string{"voters": "log", "cockroach": "data"} {
		ignored := inner(called(t, root, name), "aws_volume_attachment."+key, "lifecycle")["ignore_changes"]
		require.NotNil(t, ignored, name)
		require.Equal(t, "volume_id", ignored.Expr.Variables()[0].RootName(), name)
	}
}

// withEntries returns the module of a region, in a world where a function has changed the regions' entries.
func withEntries(t *testing.T, name string, change func(regions []cty.Value)) *instance {
	t.Helper()
	inputs := region(t, name)
	regions := inputs["world"].GetAttr("regions").AsValueSlice()
	change(regions)
	inputs["world"] = with(inputs["world"], "regions", cty.TupleVal(regions))
	return open(t, "modules/region", inputs)
}

// unrecorded returns an entry as it is before its region exists.
func unrecorded(entry cty.Value) cty.Value {
	return object("name", entry.GetAttr("name"), "aws", entry.GetAttr("aws"), "cidr", entry.GetAttr("cidr"))
}

func TestRegionIsInGeoDNSOnlyWhileItCanServeClients(t *testing.T) {
	atStage := func(stage string) func([]cty.Value) {
		return func(regions []cty.Value) { regions[1] = with(regions[1], "stage", cty.StringVal(stage)) }
	}
	for name, c := range map[string]struct {
		change func(regions []cty.Value)
		stage  string
	}{
		"in service": {change: func([]cty.Value) {}},
		"the first region": {change: func(regions []cty.Value) {
			regions[0], regions[1], regions[2] = unrecorded(regions[0]), unrecorded(regions[1]), unrecorded(regions[2])
		}},
		"while another joins": {change: func(regions []cty.Value) {
			regions[2] = with(regions[2], "stage", cty.StringVal("joining"))
		}},
		"unknown to the others": {func(regions []cty.Value) { regions[1] = unrecorded(regions[1]) }, "joining"},
		"peered":                {atStage("peered"), "peered"},
		"joining":               {atStage("joining"), "joining"},
		"leaving":               {atStage("leaving"), "leaving"},
		"emptied":               {atStage("emptied"), "emptied"},
	} {
		root := withEntries(t, "eu-west", c.change)
		records := planned(t, called(t, root, "geodns"), "aws_route53_record.nearest")
		require.Equal(t, c.stage == "", records.LengthInt() == 1, name)
		// Whoever pastes the entry into world.yaml keeps the stage.
		entry := planned(t, root, "output.world").AsString()
		require.Equal(t, c.stage != "", strings.Contains(entry, `"stage": "`+c.stage), name)
	}
	_, err := withEntries(t, "eu-west", atStage("joined")).value("var.world")
	require.ErrorContains(t, err, "stage must be peered, joining, leaving, emptied or removed")
}

func TestDrainedRegionFailsTheCheckOfTheSharedName(t *testing.T) {
	root := withEntries(t, "eu-west", func([]cty.Value) {})
	check := planned(t, called(t, root, "geodns"), "aws_route53_health_check.ready")
	require.Equal(t, "/readyz?dns", check.GetAttr("resource_path").AsString())
}

func TestRemovedRegionIsUnlinkedAndCannotBeApplied(t *testing.T) {
	remove := func(regions []cty.Value) { regions[1] = with(regions[1], "stage", cty.StringVal("removed")) }
	require.ErrorContains(t, withEntries(t, "eu-west", remove).all(), "eu-west is being removed")
	others := planned(t, withEntries(t, "us-east", remove), "local.others").AsValueMap()
	require.Len(t, others, 1)
	require.Contains(t, others, "ap-south")
}

// Sign-ups wait for every region in links, and setting up or decommissioning database nodes can take hours.
func TestPeeredOrEmptiedRegionHasItsNetworkButNoLinks(t *testing.T) {
	for _, stage := range []string{"peered", "emptied"} {
		root := withEntries(t, "us-east", func(regions []cty.Value) {
			regions[1] = with(regions[1], "stage", cty.StringVal(stage))
		})
		require.NotContains(t, planned(t, root, "local.links").AsValueMap(), "eu-west", stage)
		require.Contains(t, planned(t, called(t, root, "link"), "local.connections").AsValueMap(), "eu-west", stage)
	}
}
