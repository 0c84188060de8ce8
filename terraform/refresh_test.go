package terraform

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// aws stands in for the AWS command line. Its authority is that of `parley certs`.
const aws = `#!/bin/bash
set -euo pipefail
cd "$(dirname "$0")/.."
case "$1 $2" in
"acm-pca issue-certificate")
  all=$* csr=${all#*fileb://}
  openssl x509 -req -in "${csr%% *}" -CA certs/ca.pem -CAkey certs/ca.key -days 7 -copy_extensions copy \
    -extfile <(echo extendedKeyUsage=serverAuth,clientAuth) -out issued.pem
  echo >>bought
  echo arn:issued ;;
"acm-pca wait") [[ $* == *arn:issued* ]] ;;
"acm-pca get-certificate") [ ! -e unavailable ] || { echo ServiceUnavailable >&2; exit 1; }; cat issued.pem ;;
"ssm get-parameters-by-path")
  if [ "$4" = /parley/us-east ]; then cat parameters.json; exit; fi
  jq -n --rawfile pem more/ca.pem '{Parameters: [{Name: "1", Value: $pem}]}' ;;
*) echo "aws $*" >&2; exit 1 ;;
esac
`

// A node in AWS gets its files from the region's parameters and authority, is told when they change, and keeps what it has where
// they are wrong.
func TestNodeRefreshesItsFiles(t *testing.T) {
	slowtest.Mark(t, "check-terraform")
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	write := func(name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(at(name)), 0o755))
		require.NoError(t, os.WriteFile(at(name), []byte(text), 0o755))
	}
	run := func(name string, args ...string) (string, error) {
		out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
		return string(out), err
	}
	must := func(name string, args ...string) string {
		t.Helper()
		out, err := run(name, args...)
		require.NoError(t, err, out)
		return out
	}
	t.Setenv("PATH", at("bin")+":"+os.Getenv("PATH"))
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	must("install", "-D", program, at("bin/parley"))
	require.NoError(t, os.CopyFS(at("bin"), os.DirFS("modules/nodes/programs")))
	must("parley", "certs", "--out", at("more"), "--node", "another")
	must("parley", "certs", "--out", at("certs"), "--node", "another")
	t.Setenv("TMPDIR", dir)
	write("bin/aws", aws)
	write("bin/systemctl", "#!/bin/bash\necho \"$@\" >>\"$(dirname \"$0\")/../systemctl\"\necho active\n")
	write("etc/region.env", "")
	// The lines of setup.sh that write region.env.
	must("bash", "-c", `aws_region=us-east-1 region=us-east disk=/dev/log relay_files= authority=arn:authority template=arn:template parameters=/parley/us-east
. <(sed -n '/role=voter/,/region.env$/p' modules/nodes/setup.sh | sed "s|/etc/parley|$0/etc|")`, dir)
	write("node.env", "PARLEY_NODE=us-east-1\nPARLEY_PEER_ADVERTISE=10.1.0.10:7946\nPARLEY_GOSSIP_ADVERTISE=10.1.0.10:7947\n")

	yaml, err := open(t, "modules/region", region(t, "us-east")).refer("module", []string{"config", "yaml"})
	require.NoError(t, err)
	authority, err := os.ReadFile(at("certs/ca.pem"))
	require.NoError(t, err)
	parameters := map[string]string{
		"parley.yaml": yaml.AsString(), "ca.pem": string(authority), "secret": strings.Repeat("s", 32), "gossip.key": "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=\n",
	}
	// refresh returns what systemctl was told. wrong is what parley-refresh says of a mistake.
	refresh := func(wrong string) string {
		t.Helper()
		var all []map[string]string
		for name, value := range parameters {
			all = append(all, map[string]string{"Name": "/parley/us-east/" + name, "Value": value})
		}
		text, err := json.Marshal(map[string]any{"Parameters": all})
		require.NoError(t, err)
		write("parameters.json", string(text))
		write("systemctl", "")
		out, err := run("parley-refresh", at("etc"), at("node.env"))
		require.Equal(t, wrong == "", err == nil, out)
		require.Contains(t, out, wrong)
		told, err := os.ReadFile(at("systemctl"))
		require.NoError(t, err)
		return string(told)
	}

	const reload = "is-active parley\nreload parley\n"
	require.Equal(t, reload, refresh(""))
	must("bash", "-c", `set -a; . "$0/node.env"; parley config check "$0/etc/parley.yaml"`, dir)
	require.Contains(t, must("openssl", "x509", "-noout", "-ext", "subjectAltName", "-in", at("etc/node.pem")), "DNS:us-east-1, URI:parley://us-east/us-east-1?role=voter")
	require.Equal(t, string(authority)+"\n"+must("cat", at("more/ca.pem")), must("cat", at("etc/ca.pem")))
	require.Empty(t, refresh(""), "nothing has changed")

	good := parameters["parley.yaml"]
	parameters["parley.yaml"] = "region: [\n"
	require.Empty(t, refresh("invalid YAML"))
	have, err := os.ReadFile(at("etc/parley.yaml"))
	require.NoError(t, err)
	require.Equal(t, good, string(have))

	expire := func() {
		must("openssl", "req", "-x509", "-key", at("etc/own/node.key"), "-subj", "/CN=parley", "-days", "3",
			"-out", at("etc/own/node.pem"))
		write("bought", "")
	}
	bought := func() int { return strings.Count(must("cat", at("bought")), "\n") }
	expire()
	before := must("cat", at("etc/node.pem"))
	require.Equal(t, reload, refresh("invalid YAML"), "renews the certificate in spite of the configuration")
	require.NotEqual(t, before, must("cat", at("etc/node.pem")))
	require.Empty(t, refresh("invalid YAML"))
	require.Equal(t, 1, bought())

	expire()
	write("unavailable", "")
	parameters["parley.yaml"] = good + "\n"
	require.Equal(t, reload, refresh("ServiceUnavailable"), "updates the configuration in spite of the certificate")
	require.Empty(t, refresh("ServiceUnavailable"))
	must("rm", at("unavailable"))
	require.Equal(t, reload, refresh(""))
	require.Equal(t, 1, bought(), "fetches the certificate that it has ordered")

	must("parley", "keyring", "create", at("keys"))
	keys, err := os.ReadFile(at("keys"))
	require.NoError(t, err)
	parameters["parley.yaml"] = good + "\nencryption: { key_file: encryption.keys }\n"
	require.Empty(t, refresh("encryption.key_file"))
	parameters["encryption.keys"] = string(keys)
	require.Equal(t, reload, refresh(""))
	require.Equal(t, must("parley", "keyring", "list", at("keys")), must("parley", "keyring", "list", at("etc/encryption.keys")))

	left, err := filepath.Glob(at("tmp.*"))
	require.NoError(t, err)
	require.Empty(t, left)
}
