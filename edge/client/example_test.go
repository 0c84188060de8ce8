package client_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// startBot starts a bot that answers "/hello" in every conversation of its account. HandlersFor gives its handlers the client.
func startBot(url, token string) (*client.Client, error) {
	return client.New(client.Config{
		URLs:  []string{url},
		Token: client.StaticToken(token),
		HandlersFor: func(bot *client.Client) client.Handlers {
			return client.Handlers{Event: func(e *event.Event) {
				if name, ok := strings.CutPrefix(e.Text, "/hello "); ok {
					if err := bot.Post(wire.Send{Conv: e.Conv, Text: "Hello, " + name}, nil); err != nil {
						fmt.Println(err)
					}
				}
			}}
		},
	})
}

// This bot runs until it is interrupted.
func Example_bot() {
	bot, err := startBot(os.Getenv("PARLEY_URL"), os.Getenv("PARLEY_TOKEN"))
	if err != nil {
		log.Fatal(err)
	}
	defer bot.Close()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	<-ctx.Done()
}

// A program that stores the cursors continues where it has stopped.
func ExampleClient_Cursors() {
	cfg := client.Config{URLs: []string{os.Getenv("PARLEY_URL")}, Token: client.StaticToken(os.Getenv("PARLEY_TOKEN"))}
	cfg.Handlers.Event = func(e *event.Event) { fmt.Println(e.From, e.Text) }
	first, err := client.New(cfg)
	if err != nil {
		log.Fatal(err)
	}
	first.Close()

	cfg.Cursors = first.Cursors()
	second, err := client.New(cfg) // receives what was sent since
	if err != nil {
		log.Fatal(err)
	}
	second.Close()
}
