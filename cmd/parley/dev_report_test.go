package main

import (
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/internal/tools/dev/devtest"
)

func TestDevPrintsALinkToTheLiveReport(t *testing.T) {
	d, _ := devtest.StartMeasured(t, 0, dev.Config{Regions: []string{"us-east"}, Nodes: 1})
	var out strings.Builder
	cmd := &cobra.Command{}
	cmd.SetOut(&out)
	require.NoError(t, printDeployment(cmd, d))
	link := regexp.MustCompile(`Live SLO report\n  (\S+)`).FindStringSubmatch(out.String())
	require.NotNil(t, link, out.String())

	response, err := http.Get(link[1])
	require.NoError(t, err)
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, string(page))
	require.Contains(t, string(page), "Incidents in us-east")
	require.NotContains(t, string(page), "SLO missed", "the time before the start is no outage")
}
