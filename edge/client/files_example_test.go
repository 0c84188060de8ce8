package client_test

import (
	"context"
	"os"
	"path/filepath"

	"github.com/google/uuid"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func ExampleClient_Upload() {
	send := func(ctx context.Context, c *client.Client, conv event.Conv, path string) error {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		info, err := file.Stat()
		if err != nil {
			return err
		}
		id, err := c.Upload(ctx, event.File{Name: filepath.Base(path), Size: info.Size()}, file)
		if err != nil {
			return err
		}
		_, err = c.Send(ctx, wire.Send{Conv: conv, Key: uuid.NewString(), Kind: event.KindMessage, Text: "Here it is", Files: []string{id}})
		return err
	}
	_ = send
}
