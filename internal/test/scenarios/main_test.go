package scenarios

import (
	"os"
	"testing"

	"github.com/parley-chat/parley/internal/test/storetest"
)

func TestMain(m *testing.M) { os.Exit(storetest.Run(m)) }
