// Package regiontest provides shards for the tests of a region's parts.
package regiontest
