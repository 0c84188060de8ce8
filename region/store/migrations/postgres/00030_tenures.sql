-- +goose NO TRANSACTION
-- +goose Up
-- The latest leaderships up to tenure. They show where a second copy of the commit log's disks has parted from it.
ALTER TABLE written ADD COLUMN IF NOT EXISTS tenures bytea;
