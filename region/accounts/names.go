package accounts

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// ResolveUser returns the user whom a typed username means: the one with exactly that name, or else the only one whose
// name differs in case. If there is neither, it returns the name itself, so that a caller can act on a future user.
//
// It never guesses. It fails if several users match, and if one matches only in another case while a shard or a region
// that may know the exact name doesn't answer. An unknown name with capitals needs all of this region's shards. It
// ignores the directory's visibility, and so does its error.
func (bs *Bindings) ResolveUser(ctx context.Context, name string) (string, error) {
	if event.CheckUser(name) != nil {
		return name, nil //nolint:nilerr // nobody has it
	}
	q := &logpb.BindingsQuery{Name: name} // selects all spellings, bound or not
	isExact := func(b *logpb.Binding) bool { return b.GetUser() == name }
	if own, _ := bs.shards.OfUser(name).Bindings(ctx, q); slices.ContainsFunc(own, isExact) {
		return name, nil
	}
	known, err := bs.Select(ctx, q)
	others, othersErr := bs.askOthers(ctx, q)
	if known = append(known, others...); len(known) == 0 && err != nil && name != strings.ToLower(name) {
		return "", fmt.Errorf("%w: user: can't tell whether %s exists until all shards respond: did you mean %s?",
			shard.ErrUnavailable, name, strings.ToLower(name))
	}
	if len(known) == 0 || slices.ContainsFunc(known, isExact) {
		return name, nil
	}
	var users []string
	for _, b := range known {
		users = append(users, b.GetUser())
	}
	slices.Sort(users)
	switch users = slices.Compact(users); {
	case len(users) > 1:
		return "", fmt.Errorf("user: %s matches several users: want one of %s", name, strings.Join(users, ", "))
	case errors.Join(err, othersErr) != nil:
		return "", fmt.Errorf("%w: user: can't tell whether %s exists until all regions respond: did you mean %s?",
			shard.ErrUnavailable, name, users[0])
	}
	return users[0], nil
}
