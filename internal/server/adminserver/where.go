package adminserver

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/cluster/inventory"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
)

var (
	placesRoute     = route{admin.PlacesPath, readAccess, operatorsOnly, jsonHandler((*Backend).places)}
	partitionsRoute = route{admin.PartitionsPath, readAccess, operatorsOnly, jsonHandler((*Backend).partitions)}
)

func (b *Backend) places(ctx context.Context, req admin.PlacesRequest) (inventory.Result, error) {
	subject, err := subjectOf(req)
	if err != nil {
		return inventory.Result{}, err
	}
	return b.Inventory.Collect(ctx, subject), nil
}

func (b *Backend) partitions(ctx context.Context, req admin.UserRequest) (inventory.Partitions, error) {
	if b.Database == nil {
		return inventory.Partitions{}, errors.New("this node has no database: set store.url")
	}
	if err := hosting.CheckUser(req.User); err != nil {
		return inventory.Partitions{}, err
	}
	return b.Inventory.CollectPartitions(ctx, req.User), nil
}

func subjectOf(req admin.PlacesRequest) (inventory.Subject, error) {
	switch {
	case (req.User == "") == (req.Room == ""):
		return inventory.Subject{}, errors.New("want either --user or --room")
	case req.User != "":
		return inventory.Subject{User: req.User}, hosting.CheckUser(req.User)
	}
	conv, err := hosting.ParseRoom(req.Room)
	return inventory.Subject{Room: conv}, err
}
