-- +goose NO TRANSACTION
-- +goose Up
CREATE INDEX IF NOT EXISTS records_by_expiry ON records (region, shard, expires);
