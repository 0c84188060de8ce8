package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInitPrintsStepsForOtherMachines(t *testing.T) {
	t.Chdir(t.TempDir())
	got := parley(t, "init", "--packaged", "--url", "https://chat.example.net", "us-east=one.example.net,fd00::2")
	require.Zero(t, got.Code, got.Errors)
	require.Equal(t, `Created nodes/us-east-1 for one.example.net
Created nodes/us-east-2 for fd00::2

Keep nodes/ca.key off the nodes: it can sign a certificate for any node.

To let users in us-east send files, point files.to at storage that all its nodes share.

us-east-2 starts as a non-voter. To change the voters, see parley admin voters --help.

1. Get a TLS certificate for https://chat.example.net, and copy it and its key to each node:

   cp edge.pem edge.key nodes/us-east-1
   cp edge.pem edge.key nodes/us-east-2

2. Copy each node's directory to its machine:

   scp -rp nodes/us-east-1 one.example.net:
   scp -rp nodes/us-east-2 '[fd00::2]:'

3. Start each node on its machine:

   sudo install -b -m 640 -g parley us-east-1/* /etc/parley && sudo systemctl enable --now parley
   sudo install -b -m 640 -g parley us-east-2/* /etc/parley && sudo systemctl enable --now parley

4. Check the status of us-east-1, on its machine:

   parley status

5. Use DNS or a load balancer to point https://chat.example.net at:

   one.example.net:443
   [fd00::2]:443

6. Print a link that creates the first administrator, on its machine, and open it:

   sudo parley admin setup-link
`, strings.ReplaceAll(got.Out, invocation(), "parley"))

	got = parley(t, "init", "--out", "alone", "--url", "https://one.example.net", "a=one.example.net,fd00::2")
	require.Contains(t, got.Out, "To listen on port 443, parley needs root")
	require.NotContains(t, got.Out, "load balancer")

	got = parley(t, "init", "--out", "proxied", "--url", "https://chat.example.net")
	require.Contains(t, got.Out, "Use a reverse proxy to point https://chat.example.net at:\n\n   127.0.0.1:8080\n")

	got = parley(t, "init", "--out", "plain", "--url", "http://10.1.0.1", "us-east=10.1.0.1")
	require.Contains(t, got.Out, "Built-in accounts require TLS")
	require.Contains(t, got.Out, `echo "http://10.1.0.1/#token=$(`)

	got = parley(t, "init", "us-east=0.0.0.0")
	require.Equal(t, exitUsage, got.Code)
	require.Contains(t, got.Errors, `us-east: address "0.0.0.0": want`)
}
