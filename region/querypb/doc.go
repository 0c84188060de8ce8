// Package querypb defines the queries of a shard and their replies. It also converts the views of conversations, and
// searches.
package querypb
