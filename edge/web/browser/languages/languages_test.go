// Package languages tests the web client's translations in a browser.
package languages

import (
	"flag"
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestBrowserOrSettingChoosesTheLanguage(t *testing.T) {
	browser.RunWithPage(t, "choice.test.mjs")
}

func TestAllTextIsTranslatableAndHasRoom(t *testing.T) {
	browser.RunWithPage(t, "pseudo.test.mjs", "PARLEY_PICTURES="+*pictures)
}

func TestTextOfCallsAndEncryptionIsTranslatableAndHasRoom(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "pseudo_peers.test.mjs", "PARLEY_PICTURES="+*pictures)
}

func TestTranslationsFitTheScreens(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "translations.test.mjs", "PARLEY_PICTURES="+*pictures)
}
