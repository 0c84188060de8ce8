-- What a recovered log needs beside the events: revocations, blocks, profiles and more. See records.go.

-- +goose NO TRANSACTION
-- +goose Up
CREATE TABLE IF NOT EXISTS records (
    region  text COLLATE "C" NOT NULL,
    shard   integer NOT NULL,
    key     bytea NOT NULL,                  -- as in the state of the shard
    item    bytea NOT NULL,                  -- a ReplicationItem
    expires bigint NOT NULL,                 -- Unix milliseconds, or 0 for never
    PRIMARY KEY (region, shard, key)
) PARTITION BY LIST (region);
