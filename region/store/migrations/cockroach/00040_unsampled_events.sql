-- Automatic statistics would copy content to a system table, which ignores placement and erasure. See statistics.go.

-- +goose NO TRANSACTION
-- +goose Up
ALTER TABLE events SET (sql_stats_automatic_collection_enabled = false);
