package emoji

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCodesBecomeEmoji(t *testing.T) {
	for typed, want := range map[string]string{
		":+1:": "👍",
		":rolling_on_the_floor_laughing: :hugging_face: :rofl: :hash:": "🤣 🤗 🤣 #\ufe0f\u20e3",
		":v::skin-tone-2: :man-raising-hand::skin-tone-4:":             "✌🏻 🙋🏽\u200d♂\ufe0f",
		"ok :-1:, (:100:) **:tada:** _:thinking_face:_":                "ok 👎, (💯) **🎉** _🤔_",
		":fire::+1::skin-tone-4::nope: :flag-de:":                      "🔥👍🏽:nope: 🇩🇪",
		"> :x:\n- :fire:: 好:ok:":                                       "> ❌\n- 🔥: 好🆗",
		"`:+1:` :+1: ``a :+1: b``":                                     "`:+1:` 👍 ``a :+1: b``",
		"```yaml\n:+1:\n```\n:+1:":                                     "```yaml\n:+1:\n```\n👍",
		":0: `:+1:` :1:":                                               ":0: `:+1:` :1:",
	} {
		assert.Equal(t, want, Replace(typed))
	}
}

func TestCodeAndLinksStayAsTyped(t *testing.T) {
	for _, text := range []string{
		"10:100:5 job:x:rate5m fe80::a:b:1 std::thread::spawn ::thread::spawn :no_such_emoji:",
		"https://example.org/:fire:/a [a](https://example.org/:fire:)",
		"~~~\n:fire:\n~~~",
		"```\n:fire: in a block that is never closed",
	} {
		assert.Equal(t, text, Replace(text))
	}
}
