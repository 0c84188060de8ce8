package coded

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/text/sentence"
)

func TestErrorSurvivesWrappingAndAnotherNode(t *testing.T) {
	e := New(Forbidden, sentence.UserBanned("ann"))
	e.Field = "user"
	require.Equal(t, Forbidden, CodeOf(fmt.Errorf("add ann: %w", e)))
	require.Empty(t, CodeOf(errors.New(e.Error())))

	require.Equal(t, e, Decode(BadRequest, e.Message, e.Detail()))
	require.Equal(t, Errorf(BadRequest, "%s", e.Message), Decode(BadRequest, e.Message, nil), "from 1.3.0")
}
