package bench

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
)

// ShortPayload is the size of a typical chat message: about 12 words, of which the first is its number.
const ShortPayload = 71

const (
	// numberDigits is the length of the number at the beginning of each text.
	numberDigits = 10
	// maxPayload bounds a text, in bytes.
	maxPayload = 16 << 10
	// vocabulary is the number of different words, and proseBytes the length of the prose from which texts are cut.
	vocabulary, proseBytes = 20_000, 4 << 20
)

// prose is the same in each run: invented words, as long and as frequent as words in a natural language (Zipf's law).
// So texts cost what real ones do to compress and to index. It needs no escapes in JSON.
var prose = sync.OnceValue(func() []byte {
	const consonants, vowels = "bcdfghklmnprstvw", "aeiou"
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // not a secret
	ranks := rand.NewZipf(random, 1.05, 2, vocabulary-1)
	all := make([]byte, 0, proseBytes+maxPayload+16)
	for len(all) < proseBytes+maxPayload {
		for rank := ranks.Uint64() + 1; rank > 0; rank /= 16 { // frequent words are short
			all = append(all, consonants[rank%16], vowels[rank%5])
		}
		all = append(all, ' ')
	}
	return all
})

// wordsOf returns what follows the number in the text of message i, which has size bytes.
func wordsOf(i, size int) []byte {
	const stride = 4093 // a prime, so that texts begin at different places
	return prose()[i%proseBytes*stride%proseBytes:][:size-numberDigits-1]
}

// appendText appends the text of message i: its number, and words up to size bytes.
func appendText(b []byte, i, size int) []byte {
	return append(fmt.Appendf(b, "%0*d ", numberDigits, i), wordsOf(i, size)...)
}

// messageNumber returns the number in a text. It returns an error unless the text matches one of n messages of this
// size.
func messageNumber(text []byte, n, size int) (int, error) {
	if len(text) == size && text[numberDigits] == ' ' {
		i, err := strconv.Atoi(string(text[:numberDigits]))
		if err == nil && i >= 0 && i < n && bytes.Equal(text[numberDigits+1:], wordsOf(i, size)) {
			return i, nil
		}
	}
	return 0, fmt.Errorf("message %.300q was not sent by this run", text)
}
