package e2e_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/region/event"
)

// This bot answers "ping" in its encrypted conversations.
func Example() {
	run := func(ctx context.Context, url, token, dir string) error {
		inbox := e2e.NewInbox()
		c, err := client.New(client.Config{
			URLs:     []string{url},
			Token:    client.StaticToken(token),
			Handlers: client.Handlers{Event: inbox.Put},
		})
		if err != nil {
			return err
		}
		defer c.Close()
		device, err := e2e.New(ctx, c, e2e.Config{Dir: dir, Name: "Ping bot"})
		if err != nil {
			return err
		}
		defer device.Close()
		if code, err := device.SetUp(ctx); err == nil {
			fmt.Println("Save this recovery code:", code)
		} else if !errors.Is(err, &e2e.Error{Code: e2e.CodeAlreadySetUp}) {
			return err
		}
		for {
			m, err := device.Receive(ctx, inbox)
			if err == nil && m.IsEncrypted && m.Event.Kind == event.KindMessage && m.Event.Text == "ping" {
				_, _, err = device.Send(ctx, m.Reply("pong"))
			}
			if failure, ok := errors.AsType[*e2e.Error](err); ok {
				fmt.Println(failure) // it concerns only this message
			} else if err != nil {
				return err
			}
		}
	}
	_ = run
}
