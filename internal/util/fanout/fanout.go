package fanout

import (
	"cmp"
	"context"
	"iter"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
)

// Ask sends a request to one target, such as the name of a region or the number of a shard.
type Ask[Target, Value any] = func(context.Context, Target) (Value, error)

// Answer is the result of a request to one target.
type Answer[Target, Value any] struct {
	From  Target
	Value Value
	Err   error
}

// Stream yields each target's index and answer, in the order of arrival. Leaving the loop cancels the other requests.
func Stream[Target, Value any](
	ctx context.Context, timeout time.Duration, targets []Target, ask Ask[Target, Value],
) iter.Seq2[int, Answer[Target, Value]] {
	return func(yield func(int, Answer[Target, Value]) bool) {
		var asking sync.WaitGroup
		defer asking.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		answers, arrivals := make([]Answer[Target, Value], len(targets)), make(chan int, len(targets))
		for i, target := range targets {
			asking.Go(func() {
				ctx, cancel := progress.WithTimeout(ctx, timeout)
				defer cancel()
				value, err := ask(ctx, target)
				answers[i] = Answer[Target, Value]{target, value, err}
				arrivals <- i
			})
		}

		for range targets {
			if i := <-arrivals; !yield(i, answers[i]) {
				return
			}
		}
	}
}

// Each returns the answers in the order of the targets.
func Each[Target, Value any](
	ctx context.Context, timeout time.Duration, targets []Target, ask Ask[Target, Value],
) []Answer[Target, Value] {
	answers := make([]Answer[Target, Value], len(targets))
	for i, a := range Stream(ctx, timeout, targets, ask) {
		answers[i] = a
	}
	return answers
}

// Partial returns the values in the order of the targets, and the error that arrived first. An error cancels nothing.
func Partial[Target, Value any](
	ctx context.Context, timeout time.Duration, targets []Target, ask Ask[Target, Value],
) (values []Value, err error) {
	values = make([]Value, len(targets))
	for i, a := range Stream(ctx, timeout, targets, ask) {
		values[i], err = a.Value, cmp.Or(err, a.Err)
	}
	return values, err
}

// All returns the values in the order of the targets. At the first error, it cancels the other requests and returns no
// values.
func All[Target, Value any](
	ctx context.Context, timeout time.Duration, targets []Target, ask Ask[Target, Value],
) ([]Value, error) {
	values := make([]Value, len(targets))
	for i, a := range Stream(ctx, timeout, targets, ask) {
		if a.Err != nil {
			return nil, a.Err
		}
		values[i] = a.Value
	}
	return values, nil
}

// Do is Partial for requests that return no value.
func Do[Target any](
	ctx context.Context, timeout time.Duration, targets []Target, do func(context.Context, Target) error,
) error {
	_, err := Partial(ctx, timeout, targets, func(ctx context.Context, target Target) (struct{}, error) {
		return struct{}{}, do(ctx, target)
	})
	return err
}

// Numbers returns the numbers of count shards as targets.
func Numbers(count int) []int {
	numbers := make([]int, count)
	for i := range numbers {
		numbers[i] = i
	}
	return numbers
}
