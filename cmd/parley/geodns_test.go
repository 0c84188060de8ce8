package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGeoDNSWarnsOfANameServerWithoutAnAddress(t *testing.T) {
	got := parley(t, "geodns", "--out", t.TempDir(), "--zone", "chat.example.net", "--region", "us 1,1 192.0.2.1",
		"--ns", "ns1.chat.example.net", "--ns", "ns2.chat.example.net 192.0.2.53", "--ns", "ns3.example.net")
	require.Zero(t, got.Code, got.Errors)
	require.Regexp(t, `^warning: name server ns1.chat.example.net is inside the zone.*\n$`, got.Errors)
}

func TestGeoDNSFlagsOverrideItsFile(t *testing.T) {
	file, dir := filepath.Join(t.TempDir(), "geodns.yaml"), t.TempDir()
	require.NoError(t, os.WriteFile(file, []byte(`
zone: chat.example.net
name_servers: [{ name: ns1.example.net }]
regions: [{ name: us, coordinates: [1, 2], addresses: [192.0.2.1] }]
`), 0o600))
	write := func(flags ...string) string {
		got := parley(t, append([]string{"geodns", "--out", dir}, flags...)...)
		require.Zero(t, got.Code, got.Errors)
		zone, err := os.ReadFile(filepath.Join(dir, "chat.example.net.yaml"))
		require.NoError(t, err)
		return string(zone)
	}

	require.Equal(t, write("--zone", "chat.example.net", "--ns", "ns2.example.net", "--region", "us 1,2 192.0.2.1"),
		write("--file", file, "--ns", "ns2.example.net"))

	got := parley(t, "geodns", "--file", file)
	require.Equal(t, exitUsage, got.Code)
	require.Contains(t, got.Errors, "does not set out")

	got = parley(t, "geodns", "--out", dir)
	require.Equal(t, exitUsage, got.Code)
	require.Contains(t, got.Errors, `"ns", "region", "zone" not set: set them, or use --file`)
}
