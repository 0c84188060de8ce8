package progress

import (
	"context"
	"sync"
)

type observerKey struct{}

// observer is an element of a context's list of observers, the innermost first.
type observer struct {
	notify func()
	outer  *observer
	// uploads has how far the body of each HTTP request has come, until it succeeds: an *atomic.Int64 by URL.
	uploads sync.Map
}

func observerOf(ctx context.Context) *observer {
	o, _ := ctx.Value(observerKey{}).(*observer)
	return o
}

// WithObserver returns a context for which Report calls notify. Any goroutine may call notify, and it must not block.
func WithObserver(ctx context.Context, notify func()) context.Context {
	return context.WithValue(ctx, observerKey{}, &observer{notify: notify, outer: observerOf(ctx)})
}

// Unobserved returns a context that ends with ctx, but whose progress doesn't count for it.
func Unobserved(ctx context.Context) context.Context {
	return context.WithValue(ctx, observerKey{}, nil)
}

// IsObserved reports whether Report has any effect on ctx.
func IsObserved(ctx context.Context) bool { return observerOf(ctx) != nil }

// Report says that the transfer of ctx has advanced. A heartbeat or a retry is not progress.
func Report(ctx context.Context) {
	for o := observerOf(ctx); o != nil; o = o.outer {
		o.notify()
	}
}
