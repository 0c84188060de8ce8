package terraform

import (
	"strings"
	"testing"

	"github.com/hashicorp/hcl/v2"
	"github.com/stretchr/testify/require"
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
