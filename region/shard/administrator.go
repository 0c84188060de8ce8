package shard

import "context"

type administratorKey struct{}

// AsAdministrator returns the context of a request that an administrator has sent. Its decisions about accounts and
// rooms rest on that user's role, and are void if another region has ended the role meanwhile.
func AsAdministrator(ctx context.Context, user string) context.Context {
	return context.WithValue(ctx, administratorKey{}, user)
}

// AdministratorOf returns the administrator who has sent a request, or "" for an operator.
func AdministratorOf(ctx context.Context) string {
	user, _ := ctx.Value(administratorKey{}).(string)
	return user
}
