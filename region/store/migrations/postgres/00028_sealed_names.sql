-- +goose NO TRANSACTION
-- +goose Up
-- The encrypted name, whose own column is then empty.
ALTER TABLE conversations ADD COLUMN IF NOT EXISTS sealed bytea;
