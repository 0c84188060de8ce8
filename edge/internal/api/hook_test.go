package api

import (
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHookFindsThePayloadInAnyBody(t *testing.T) {
	const form = "application/x-www-form-urlencoded"
	const payload = `{"text":"95% full; see ?a=1&payload=2"}`
	for _, c := range []struct{ contentType, body string }{
		{"application/json", payload},
		{form, payload},
		{form, "payload=" + payload},
		{form, "channel=a&payload=" + url.QueryEscape(payload)},
		{"", "payload=" + url.QueryEscape(payload)},
		{
			"multipart/form-data; boundary=b",
			"--b\r\nContent-Disposition: form-data; name=\"payload\"\r\n\r\n" + payload + "\r\n--b--\r\n",
		},
	} {
		assert.JSONEq(t, payload, string(hookPayload(c.contentType, []byte(c.body))), c.body)
	}
}
