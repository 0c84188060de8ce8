package signup

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGrantsSufficeOnlyIfAnyOtherRegistrationNeedsOneOfThem(t *testing.T) {
	abc, abcd := strings.Fields("a b c"), strings.Fields("a b c d")
	for name, c := range map[string]struct {
		linked string // to a
		grants Grants
		want   bool
	}{
		"alone":                         {"", Grants{"a": nil}, true},
		"all, without an agreement":     {"b c", Grants{"a": nil, "b": nil, "c": nil}, true},
		"all, during a change":          {"b c", Grants{"a": nil, "b": abc, "c": nil}, true},
		"most, without an agreement":    {"b c", Grants{"a": nil, "b": nil}, false},
		"a majority":                    {"b c", Grants{"a": abc, "b": abc}, true},
		"a majority without this one":   {"b c", Grants{"b": abc, "c": abc}, false},
		"this region doesn't vote":      {"b c d", Grants{"a": nil, "b": abcd, "c": abcd}, false},
		"the other doesn't vote":        {"b c", Grants{"a": abc, "b": nil}, false},
		"the other has another list":    {"b c", Grants{"a": abc, "b": abcd}, false},
		"half":                          {"b c d", Grants{"a": abcd, "b": abcd}, false},
		"without an added region":       {"b c d", Grants{"a": abc, "b": abc, "c": abc}, false},
		"with an added region":          {"b c d", Grants{"a": abc, "b": abc, "d": nil}, true},
		"an added region is no vote":    {"b c d", Grants{"a": abc, "d": nil}, false},
		"a majority is unlinked":        {"", Grants{"a": abc}, false},
		"linked to one of an agreement": {"b", Grants{"a": nil, "b": strings.Fields("b c d")}, false},
	} {
		require.Equal(t, c.want, c.grants.Suffice("a", strings.Fields(c.linked)), name)
	}
}
