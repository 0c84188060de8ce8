-- +goose NO TRANSACTION
-- +goose Up
-- The zone of a pinned room.
ALTER TABLE conversations ADD COLUMN IF NOT EXISTS zone text;
