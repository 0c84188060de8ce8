-- +goose NO TRANSACTION
-- +goose Up
ALTER TABLE older ADD COLUMN IF NOT EXISTS accepted BOOL;
