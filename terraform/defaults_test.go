package terraform

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	ctyyaml "github.com/zclconf/go-cty-yaml"
	"github.com/zclconf/go-cty/cty"

	"github.com/parley-chat/parley/config"
)

// withDefaults returns the inputs of us-east in a new installation.
func withDefaults(t *testing.T, more ...any) map[string]cty.Value {
	t.Helper()
	inputs := region(t, "us-east", more...)
	inputs["world"] = with(with(inputs["world"], "storage", cty.True), "accounts", cty.True)
	return inputs
}

// fromYAML returns the value of a variable.
func fromYAML(t *testing.T, text string) cty.Value {
	t.Helper()
	v, err := ctyyaml.YAMLDecodeFunc.Call([]cty.Value{cty.StringVal(text)})
	require.NoError(t, err)
	return v
}

// loadedConfig returns the configuration of a region's first voter, as Parley loads it.
func loadedConfig(t *testing.T, root *instance) *config.Config {
	t.Helper()
	file := filepath.Join(t.TempDir(), "parley.yaml")
	text := planned(t, called(t, root, "config"), "output.yaml").AsString()
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	c, err := config.Load(file, []string{
		"PARLEY_NODE=" + planned(t, root, "var.name").AsString() + "-1",
		"PARLEY_PEER_ADVERTISE=10.1.0.10:7946", "PARLEY_GOSSIP_ADVERTISE=10.1.0.10:7947",
	})
	require.NoError(t, err)
	return c
}

func TestNewInstallationHasFilesBackupsAndAccounts(t *testing.T) {
	c := loadedConfig(t, open(t, "modules/region", withDefaults(t)))
	require.Equal(t, "s3://parley-123456789012-us-east-files", c.Files.To)
	require.Equal(t, "https://s3.us-east-1.amazonaws.com", c.Files.Endpoint)
	require.Equal(t, c.Files.Endpoint, c.Backup.Endpoint)
	require.Equal(t, "s3://parley-123456789012-us-east-backups", c.Backup.To)
	require.True(t, c.Files.IAMRole && c.Backup.IAMRole && c.Auth.Accounts.Enabled)
	require.Equal(t, "chat.example.net", c.Auth.Accounts.PasskeyDomain)
}

func TestExistingInstallationGetsNoneOfTheDefaults(t *testing.T) {
	root := open(t, "modules/region", region(t, "us-east"))
	require.NotRegexp(t, "files|backup|accounts|standby", planned(t, called(t, root, "config"), "output.yaml").AsString())
	require.Zero(t, planned(t, root, "module.storage").LengthInt())
}

func TestSettingsAddToTheDefaultsOrReplaceThem(t *testing.T) {
	c := loadedConfig(t, open(t, "modules/region", withDefaults(t, "settings", fromYAML(t, `{
		auth: {leeway: 5s, accounts: {sign_up: true}},
		backup: {every: 1h},
		files: {to: "s3://elsewhere", credentials_file: s3}}`))))
	require.True(t, c.Auth.Accounts.Enabled && c.Auth.Accounts.SignUp)
	require.Len(t, c.Auth.Keys, 1)
	require.Equal(t, "5s", c.Auth.Leeway.String())
	require.Equal(t, "s3://parley-123456789012-us-east-backups", c.Backup.To)
	require.Equal(t, "s3://elsewhere", c.Files.To)
	require.False(t, c.Files.IAMRole)
	require.Empty(t, c.Files.Zone, "the module doesn't know where that bucket is")
}

func TestBucketsArePrivateAndOutlastTheRegion(t *testing.T) {
	storage := called(t, open(t, "modules/region", withDefaults(t)), "storage")
	require.Contains(t, inner(storage, "aws_s3_bucket.this", "lifecycle"), "prevent_destroy")
	for _, kind := range []string{"files", "backups"} {
		block := planned(t, storage, "aws_s3_bucket_public_access_block.this").GetAttr(kind)
		require.True(t, block.GetAttr("restrict_public_buckets").True())
	}
}

func TestStandbyCountsOnlyWhileItCanServe(t *testing.T) {
	atStage := func(stage string) func(cty.Value) cty.Value {
		return func(entry cty.Value) cty.Value { return with(entry, "stage", cty.StringVal(stage)) }
	}
	for name, c := range map[string]struct {
		change func(cty.Value) cty.Value
		want   string
	}{
		"in service":  {func(entry cty.Value) cty.Value { return entry }, "eu-west"},
		"not created": {unrecorded, ""},
		"joining":     {atStage("joining"), "eu-west"},
		"leaving":     {atStage("leaving"), ""},
		"emptied":     {atStage("emptied"), ""},
		"removed":     {atStage("removed"), ""},
	} {
		root := withEntries(t, "us-east", func(regions []cty.Value) {
			regions[0], regions[1] = with(regions[0], "standby", cty.StringVal("eu-west")), c.change(regions[1])
		})
		require.Equal(t, c.want, loadedConfig(t, root).Standby, name)
	}
	for _, standby := range []string{"us-east", "eu-wset"} {
		_, err := withEntries(t, "us-east", func(regions []cty.Value) {
			regions[0] = with(regions[0], "standby", cty.StringVal(standby))
		}).value("var.world")
		require.ErrorContains(t, err, "standby must be the name of another region")
	}
}

func TestFramesAreCompressedOnlyIfTheWorldSaysSo(t *testing.T) {
	inputs := region(t, "us-east")
	want := loadedConfig(t, open(t, "modules/region", inputs)).Edge
	require.False(t, want.Compression)
	inputs["world"] = with(inputs["world"], "compression", cty.True)
	got := loadedConfig(t, open(t, "modules/region", inputs)).Edge
	require.True(t, got.Compression)
	require.Equal(t, want.Advertise, got.Advertise)
}

func TestLoadBalancerOffersHTTP2OnlyIfTheWorldSaysSo(t *testing.T) {
	inputs := region(t, "us-east")
	edge := called(t, open(t, "modules/region", inputs), "edge")
	require.Equal(t, "None", planned(t, edge, "aws_lb_listener.clients").GetAttr("alpn_policy").AsString())

	inputs["world"] = with(inputs["world"], "http2", cty.True)
	root := open(t, "modules/region", inputs)
	edge = called(t, root, "edge")
	require.Equal(t, "HTTP2Preferred", planned(t, edge, "aws_lb_listener.clients").GetAttr("alpn_policy").AsString())

	// A node speaks HTTP/2 only after negotiating it in its own TLS handshake.
	require.Equal(t, "TLS", planned(t, edge, "aws_lb_target_group.clients").GetAttr("protocol").AsString())
	require.NotEmpty(t, loadedConfig(t, root).Edge.TLS.CertFile)
}
