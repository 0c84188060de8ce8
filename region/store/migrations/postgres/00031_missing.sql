-- +goose NO TRANSACTION
-- +goose Up
-- requested: when the copy was last started again. missing: how many events a finished copy found no content for.
-- accepted: set by an operator, who has given up on those events.
ALTER TABLE older ADD COLUMN IF NOT EXISTS requested timestamptz,
    ADD COLUMN IF NOT EXISTS missing bigint,
    ADD COLUMN IF NOT EXISTS accepted boolean;
