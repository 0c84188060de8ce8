-- +goose NO TRANSACTION
-- +goose Up
ALTER TABLE written ADD COLUMN IF NOT EXISTS tenures BYTEA;
