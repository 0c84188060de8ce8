-- +goose NO TRANSACTION
-- +goose Up
-- The regions that a pinned room allows, separated by commas.
ALTER TABLE conversations ADD COLUMN IF NOT EXISTS zone_regions text;
