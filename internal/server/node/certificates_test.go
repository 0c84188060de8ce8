package node

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/acme/acmetest"
	"github.com/parley-chat/parley/internal/server/admin"
)

func TestNodeGetsItsCertificateByACME(t *testing.T) {
	c, address := testConfig(t), acmetest.FreeAddress(t)
	authority := acmetest.Start(t, address.Port)
	c.Edge.Listen, c.Edge.Advertise = address.String(), "https://"+acmetest.Name
	c.Edge.TLS.ACME = config.ACME{Enabled: true, Directory: authority.Directory, CAFile: authority.CAFile}
	n, err := New(t.Context(), c, quiet)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	require.NoError(t, n.Start(t.Context()))

	require.Eventually(t, func() bool {
		_, err := authority.Handshake(t, address)
		return err == nil
	}, time.Minute, 20*time.Millisecond)
	status, err := (&admin.Client{URL: "http://" + n.listeners.Admin.Addr().String()}).Status(t.Context())
	require.NoError(t, err)
	require.Empty(t, status.Nodes[0].CertificateProblem)
	require.Equal(t, "edge.tls", status.Nodes[0].Certificates[0].Setting)
}
