package engine

import "io"

// WithSteps returns a reader that calls step before each operation that may wait for the disk. step may block.
func WithSteps(r Reader, step func()) Reader { return steppedReader{r, step} }

// steppedReader is the Reader of WithSteps.
type steppedReader struct {
	Reader

	step func()
}

// Get implements Reader.
func (r steppedReader) Get(key []byte) ([]byte, io.Closer, error) {
	r.step()
	return r.Reader.Get(key)
}

// takeStep precedes each move of an iterator.
func (it Iterator) takeStep() {
	if it.step != nil {
		it.step()
	}
}

// First takes a step, and calls Pebble's First.
func (it Iterator) First() bool {
	it.takeStep()
	return it.Iterator.First()
}

// Last takes a step, and calls Pebble's Last.
func (it Iterator) Last() bool {
	it.takeStep()
	return it.Iterator.Last()
}

// Next takes a step, and calls Pebble's Next.
func (it Iterator) Next() bool {
	it.takeStep()
	return it.Iterator.Next()
}

// NextPrefix takes a step, and calls Pebble's NextPrefix.
func (it Iterator) NextPrefix() bool {
	it.takeStep()
	return it.Iterator.NextPrefix()
}

// Prev takes a step, and calls Pebble's Prev.
func (it Iterator) Prev() bool {
	it.takeStep()
	return it.Iterator.Prev()
}

// SeekGE takes a step, and calls Pebble's SeekGE.
func (it Iterator) SeekGE(key []byte) bool {
	it.takeStep()
	return it.Iterator.SeekGE(key)
}

// SeekLT takes a step, and calls Pebble's SeekLT.
func (it Iterator) SeekLT(key []byte) bool {
	it.takeStep()
	return it.Iterator.SeekLT(key)
}

// SeekPrefixGE takes a step, and calls Pebble's SeekPrefixGE.
func (it Iterator) SeekPrefixGE(key []byte) bool {
	it.takeStep()
	return it.Iterator.SeekPrefixGE(key)
}
