package login

import (
	"context"
	"encoding/json"
	"errors"
	"mime"
	"net/http"
	"net/netip"
	"strings"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

// maxBody is the maximum size of a request's body, in bytes.
const maxBody = 16 << 10

// call is a request in progress.
type call struct {
	w   http.ResponseWriter
	r   *http.Request
	ctx context.Context // the request's
	cfg *Config         // nil if built-in accounts are off

	identity auth.Identity     // in a signedIn route
	login    *accounts.Login   // in a builtIn action
	proved   *accounts.Passkey // in a confirmed action; nil if the user has proved their password

	// Set by the action.
	status    int  // of a response with a body
	isCharged bool // see limited
	isUntried bool // the password wasn't checked, so the attempt doesn't count as a guess
}

// decode reads the JSON object in the body. Requiring its content type keeps the forms of other sites out.
func (c *call) decode(body any) error {
	if kind, _, _ := mime.ParseMediaType(c.r.Header.Get("Content-Type")); kind != "application/json" {
		return coded.Errorf(coded.BadRequest, "Content-Type: want application/json")
	}

	err := json.NewDecoder(http.MaxBytesReader(c.w, c.r.Body, maxBody)).Decode(body)
	var wrongType *json.UnmarshalTypeError
	switch {
	case err == nil:
		return nil
	case errors.As(err, new(*http.MaxBytesError)):
		return coded.Errorf(coded.TooLarge, "body: want at most %d bytes", maxBody)
	case errors.As(err, &wrongType) && wrongType.Field != "":
		field := strings.ToLower(wrongType.Field[strings.LastIndex(wrongType.Field, ".")+1:]) // without embedded types
		return coded.Errorf(coded.BadRequest, "%s: want a %s", field, wrongType.Type)
	}
	return coded.Errorf(coded.BadRequest, "body: want a JSON object")
}

// address returns the client's IP address.
func (c *call) address() netip.Addr {
	at, _ := netip.ParseAddrPort(c.r.RemoteAddr) // clients without an address share the zero address
	return at.Addr().Unmap()
}

// addressGroup names the addresses that share the client's limits.
func (c *call) addressGroup() string { return transport.AddressGroup(c.address()).String() }
