-- +goose NO TRANSACTION
-- +goose Up
ALTER TABLE conversations ADD COLUMN IF NOT EXISTS sealed BYTES;
