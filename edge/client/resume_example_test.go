package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/signal"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/region/event"
)

// startResuming starts a client that keeps its state in a file. A crash just before it saves repeats one event.
func startResuming(url, token, file string, handle func(*event.Event)) (*client.Client, error) {
	cfg := client.Config{URLs: []string{url}, Token: client.StaticToken(token)}
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &cfg.Resume)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	cfg.HandlersFor = func(c *client.Client) client.Handlers {
		save := func() {
			if err := saveState(file, c.ResumeState()); err != nil {
				log.Print(err)
			}
		}
		return client.Handlers{
			State: func(client.State) { save() },
			Event: func(e *event.Event) {
				handle(e)
				save()
			},
		}
	}
	return client.New(cfg)
}

// saveState replaces a file in one step, so that a crash leaves a whole one.
func saveState(file string, state client.ResumeState) error {
	f, err := os.Create(file + ".new")
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(f).Encode(state), f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), file)
}

// A bot that saves its state gets what it has missed, even in a conversation that began while it was stopped.
func ExampleClient_ResumeState() {
	handle := func(e *event.Event) { fmt.Println(e.From, e.Text) }
	bot, err := startResuming(os.Getenv("PARLEY_URL"), os.Getenv("PARLEY_TOKEN"), "state.json", handle)
	if err != nil {
		log.Fatal(err)
	}
	defer bot.Close()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	<-ctx.Done()
}
