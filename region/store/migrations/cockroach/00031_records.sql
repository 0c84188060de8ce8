-- The table of migrations/postgres.

-- +goose NO TRANSACTION
-- +goose Up
CREATE TABLE IF NOT EXISTS records (
    region  crdb_internal_region NOT NULL,
    shard   INT4 NOT NULL,
    key     BYTES NOT NULL,
    item    BYTES NOT NULL,
    expires INT8 NOT NULL,
    PRIMARY KEY (region, shard, key),
    INDEX records_by_expiry (region, shard, expires)
) LOCALITY REGIONAL BY ROW AS region;
