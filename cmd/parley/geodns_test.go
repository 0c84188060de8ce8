package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGeoDNSWarnsOfANameServerWithoutAnAddress(t *testing.T) {
	got := parley(t, "geodns", "--out", t.TempDir(), "--zone", "chat.example.net", "--region", "us 1,1 192.0.2.1",
		"--ns", "ns1.chat.example.net", "--ns", "ns2.chat.example.net 192.0.2.53", "--ns", "ns3.example.net")
	require.Zero(t, got.Code, got.Errors)
	require.Regexp(t, `^warning: name server ns1.chat.example.net is inside the zone.*\n$`, got.Errors)
}
