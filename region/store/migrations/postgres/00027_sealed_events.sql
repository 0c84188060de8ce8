-- +goose NO TRANSACTION
-- +goose Up
-- The encrypted text, data, files and mentions, whose own columns are then empty. See encrypt.go.
ALTER TABLE events ADD COLUMN IF NOT EXISTS sealed bytea;
