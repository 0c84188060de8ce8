package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// nodeProcess runs testdata/driver.mjs, which has all devices of the JavaScript library.
type nodeProcess struct {
	mu      sync.Mutex // held for a whole call
	in      *json.Encoder
	out     *json.Decoder
	calls   int
	devices []*nodeDevice
}

// sharedNode starts the process. It ends with the tests, when its input closes.
var sharedNode = sync.OnceValues(func() (*nodeProcess, error) {
	cmd := exec.CommandContext(context.Background(), "node", "testdata/driver.mjs")
	cmd.Stderr = os.Stderr
	in, out := must(cmd.StdinPipe()), must(cmd.StdoutPipe())
	return &nodeProcess{in: json.NewEncoder(in), out: json.NewDecoder(out)}, cmd.Start()
})

// nodeLine is a line to or from the driver: a call or its result, or a request to the server or its response.
type nodeLine struct {
	Clock   int64           `json:"clock"`
	Device  int             `json:"device"`
	User    string          `json:"user,omitempty"`
	Call    int             `json:"call,omitempty"`
	Method  string          `json:"method,omitempty"`
	Args    []any           `json:"args,omitempty"`
	Result  json.RawMessage `json:"result,omitempty"`
	Failure *nodeFailure    `json:"failure,omitempty"`
	Request uint64          `json:"request,omitempty"`
	Frame   json.RawMessage `json:"frame,omitempty"`
}

type nodeFailure struct {
	IsRefusal   bool // by the server
	Code, Stack string
	Users       []string
}

func (f *nodeFailure) err() error {
	switch {
	case f.IsRefusal:
		return &wire.Error{Code: f.Code}
	case f.Code == "":
		return errors.New(f.Stack)
	}
	return &Error{Code: f.Code, Users: f.Users}
}

// nodeDevice is an Encryption of the JavaScript library.
type nodeDevice struct {
	process *nodeProcess
	number  int
	link    *uplink
}

func newNodeDevice(link *uplink) honestDevice {
	p, err := sharedNode()
	require.NoError(link.w.t, err)
	p.mu.Lock()
	defer p.mu.Unlock()
	d := &nodeDevice{process: p, number: len(p.devices), link: link}
	p.devices = append(p.devices, d)
	link.w.t.Cleanup(func() { _ = d.call(context.Background(), nil, "close") })
	return d
}

// call calls a method of the driver, and serves requests until it returns.
func (d *nodeDevice) call(ctx context.Context, result any, method string, args ...any) error {
	p, w := d.process, d.link.w
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calls++
	next := &nodeLine{Device: d.number, User: d.link.as, Call: p.calls, Method: method, Args: args}
	for {
		var line nodeLine
		if next != nil {
			next.Clock = w.clock
			if err := p.in.Encode(next); err != nil {
				return err
			}
		}
		if err := p.out.Decode(&line); err != nil {
			return err
		}
		w.clock, next = max(w.clock, line.Clock), nil
		switch {
		case line.Request != 0:
			next = &nodeLine{Request: line.Request, Frame: p.devices[line.Device].respond(ctx, line.Frame)}
		case line.Call != p.calls: // that of a test that has failed
		case line.Failure != nil:
			return line.Failure.err()
		case result == nil:
			return nil
		default:
			return json.Unmarshal(line.Result, result)
		}
	}
}

// respond returns the server's response to a frame.
func (d *nodeDevice) respond(ctx context.Context, frame []byte) []byte {
	response, err := d.serve(ctx, frame)
	if err != nil {
		response, _ = errors.AsType[*wire.Error](err)
	}
	return wire.AppendServer(nil, response)
}

func (d *nodeDevice) serve(ctx context.Context, frame []byte) (wire.ServerFrame, error) {
	request, err := wire.DecodeClient(frame)
	if err != nil {
		return nil, err
	}
	switch f := request.(type) {
	case *wire.GetRecords:
		return d.link.Records(ctx, *f)
	case *wire.AddRecords:
		return &wire.OK{}, d.link.AddRecords(ctx, *f)
	case *wire.Create:
		return d.link.Create(ctx, *f)
	case *wire.List:
		return d.link.List(ctx, *f)
	case *wire.Info:
		return d.link.Info(ctx, f.Conv)
	case *wire.Members:
		return d.link.Members(ctx, *f)
	case *wire.Add:
		return &wire.OK{}, d.link.Add(ctx, f.Conv, f.Users...)
	case *wire.Remove:
		return &wire.OK{}, d.link.RemoveWith(ctx, *f)
	}
	panic(fmt.Sprintf("unexpected frame %s", frame))
}

func callNode[T any](ctx context.Context, d *nodeDevice, method string, args ...any) (result T, err error) {
	err = d.call(ctx, &result, method, args...)
	return result, err
}

func (d *nodeDevice) refresh(ctx context.Context) error { return d.call(ctx, nil, "refresh") }

func (d *nodeDevice) Status(ctx context.Context) (DeviceInfo, error) {
	return callNode[DeviceInfo](ctx, d, "status")
}

func (d *nodeDevice) Devices(ctx context.Context) ([]DeviceInfo, error) {
	return callNode[[]DeviceInfo](ctx, d, "devices")
}

func (d *nodeDevice) SetUp(ctx context.Context) (string, error) {
	return callNode[string](ctx, d, "setUp")
}

func (d *nodeDevice) Reset(ctx context.Context) (string, error) {
	return callNode[string](ctx, d, "reset")
}

func (d *nodeDevice) RequestApproval(ctx context.Context) (string, error) {
	return callNode[string](ctx, d, "requestApproval")
}

func (d *nodeDevice) Recover(ctx context.Context, code string) error {
	return d.call(ctx, nil, "recover", code)
}

func (d *nodeDevice) Approve(ctx context.Context, code string) error {
	return d.call(ctx, nil, "approve", code)
}

func (d *nodeDevice) Revoke(ctx context.Context, id string) error {
	return d.call(ctx, nil, "revoke", id)
}

func (d *nodeDevice) Retire(ctx context.Context) error { return d.call(ctx, nil, "retire") }

func (d *nodeDevice) WouldLoseKeys(ctx context.Context) (bool, error) {
	return callNode[bool](ctx, d, "wouldLoseKeys")
}

func (d *nodeDevice) askToRevoke(ctx context.Context, id string) (dialog, error) {
	stays, err := callNode[[]string](ctx, d, "planRevocation", id)
	return dialog{sorted(stays...), d.confirm, nil}, err
}

func (d *nodeDevice) askToRemove(ctx context.Context, conv event.Conv, user string) (dialog, error) {
	plan, err := callNode[struct{ Stays, Goes []string }](ctx, d, "planRemoval", conv.String(), user)
	return dialog{sorted(plan.Stays...), d.confirm, sorted(plan.Goes...)}, err
}

func (d *nodeDevice) confirm(ctx context.Context) error { return d.call(ctx, nil, "confirm") }

func (d *nodeDevice) Person(ctx context.Context, user string) (Person, error) {
	return callNode[Person](ctx, d, "person", user)
}

func (d *nodeDevice) AcceptKey(p Person) error {
	return d.call(d.link.w.t.Context(), nil, "acceptKey", p.User, p.Key)
}

func (d *nodeDevice) CreateRoom(ctx context.Context, f wire.Create) (*wire.Conversation, error) {
	id, err := callNode[string](ctx, d, "createRoom", f.Name, f.Members)
	if err != nil {
		return nil, err
	}
	return &wire.Conversation{ID: must(event.ParseConv(id))}, nil
}

func (d *nodeDevice) Members(ctx context.Context, conv event.Conv) ([]Member, error) {
	return callNode[[]Member](ctx, d, "members", conv.String())
}

func (d *nodeDevice) Add(ctx context.Context, conv event.Conv, users ...string) error {
	return d.call(ctx, nil, "add", conv.String(), users)
}

func (d *nodeDevice) Remove(ctx context.Context, conv event.Conv, user string) error {
	return d.call(ctx, nil, "remove", conv.String(), user)
}

func (d *nodeDevice) SendWithout(conv event.Conv, users ...string) error {
	return d.call(d.link.w.t.Context(), nil, "sendWithout", conv.String(), users)
}

func (d *nodeDevice) Seal(ctx context.Context, draft Draft) (wire.Send, []string, error) {
	sealed, err := callNode[struct {
		Frame struct {
			Key, Kind string
			Data      []byte
		}
		Skipped []string
	}](ctx, d, "seal", draft.Conv.String(), draft.Text)
	f := sealed.Frame
	return wire.Send{Conv: draft.Conv, Key: f.Key, Kind: f.Kind, Data: f.Data}, sealed.Skipped, err
}

// nodeOpened is the result of opening an event. It has a Code if that failed.
type nodeOpened struct {
	Code, Text, Warning string
	Opened              *nodeOpened
}

func (o *nodeOpened) message() *Message {
	if o == nil {
		return nil
	}
	return &Message{Event: &event.Event{Text: o.Text}, Warning: o.Warning}
}

func (d *nodeDevice) Open(ctx context.Context, e *event.Event) (*Message, error) {
	o, err := callNode[*nodeOpened](ctx, d, "open", json.RawMessage(wire.AppendEvent(nil, e)))
	if err == nil && o.Code != "" {
		return nil, &Error{Code: o.Code, Message: o.Opened.message()}
	}
	return o.message(), err
}
