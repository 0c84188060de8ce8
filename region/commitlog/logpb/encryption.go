package logpb

import "crypto/sha256"

// recordOverhead is what a record takes in a page besides its text, in bytes.
const recordOverhead = 64

// HashRecord returns the hash of a signed record.
func HashRecord(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:]
}

// PageBytes returns what the record takes of a page.
func (x *SignedRecord) PageBytes() int { return int(x.GetSize()) + recordOverhead }
