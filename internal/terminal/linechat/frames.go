package linechat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

// lastID is the id of the frame that chat --json sends after the frames from its input. Neither the input nor the
// client uses it.
const lastID = client.FirstID

// sendFrame sends a frame of the input, and records its id until it is answered.
func (c *Chat) sendFrame(ctx context.Context, frame []byte) error {
	var head struct {
		T  string `json:"t"`
		ID uint64 `json:"id"`
	}
	_ = json.Unmarshal(frame, &head) // the server reports errors in the frame

	if head.T == wire.TypeSend {
		if err := checkNoPlainText(frame); err != nil {
			return err
		}
		c.mu.Lock()
		pace := c.pace
		c.mu.Unlock()
		if err := pace.Wait(ctx); err != nil {
			return err
		}
	}

	if head.ID != 0 {
		select {
		case c.slots <- struct{}{}:
		case <-c.client.Done():
			return c.client.Err()
		case <-ctx.Done():
			return ctx.Err()
		}
		c.mu.Lock()
		c.pendingFrames[head.ID] = append(c.pendingFrames[head.ID], frame)
		c.mu.Unlock()
		c.unsent.Add(1)
	}

	return c.sendWhenRoom(ctx, frame)
}

// sendWhenRoom sends a frame as soon as the client's queue has room.
func (c *Chat) sendWhenRoom(ctx context.Context, frame []byte) error {
	for {
		err := c.client.SendFrame(frame)
		if !errors.Is(err, client.ErrBusy) {
			return err
		}
		select { // frames without an id wait for the connection only
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// printFrame prints a frame of the server, and removes the record of the frame that it answers.
func (c *Chat) printFrame(msg []byte) {
	var head struct {
		T       string `json:"t"`
		Re      uint64 `json:"re"`
		Code    string `json:"code"`
		Message string `json:"message"`
		RetryMS int64  `json:"retry_ms"`
	}
	_ = json.Unmarshal(msg, &head) // the client rejects invalid frames
	if head.Re != lastID {
		c.print("%s\n", msg)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	frames := c.pendingFrames[head.Re]
	if head.Code == wire.CodeRateLimited && len(frames) == 1 { // otherwise it is unknown which of them was rejected
		time.AfterFunc(time.Duration(head.RetryMS)*time.Millisecond, func() {
			_ = c.sendWhenRoom(context.Background(), frames[0]) // returns when the client closes, at the latest
		})
		return
	}

	if head.T == wire.TypeError && (len(frames) > 0 || head.Re == 0) {
		c.failed = fmt.Errorf("frame %d was rejected: %s: %s", head.Re, head.Code, head.Message)
	}
	if len(frames) > 0 {
		c.forgetFrame(head.Re)
	}
}

// handleState applies the server's limits to a new connection. When a connection is lost, it reports frames that may
// not have arrived.
func (c *Chat) handleState(s client.State) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.Welcome != nil {
		limits := s.Welcome.Limits
		burst := max(1, limits.SendBurst*9/10) // messages that are sent evenly may arrive closer together
		c.pace = rate.NewLimiter(rate.Limit(limits.SendsPerSecond), burst)
		return
	}
	for id, frames := range c.pendingFrames {
		c.failed = fmt.Errorf("frame %d got no response: %w", id, s.Err)
		for range frames {
			c.forgetFrame(id)
		}
	}
}

// forgetFrame removes the record of a frame. The caller holds mu.
func (c *Chat) forgetFrame(id uint64) {
	c.pendingFrames[id] = c.pendingFrames[id][1:]
	if len(c.pendingFrames[id]) == 0 {
		delete(c.pendingFrames, id)
	}
	<-c.slots
	c.unsent.Done()
}
