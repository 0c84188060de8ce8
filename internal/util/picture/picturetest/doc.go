// Package picturetest builds images for tests, among them small files that are expensive to decode.
package picturetest
