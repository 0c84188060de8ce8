INSERT INTO older (region, shard, conv, done, requested)
SELECT $1::region_type, $2, conv, '', now() FROM unnest($3::uuid[]) AS o (conv)
ON CONFLICT (region, shard, conv) DO UPDATE SET done = '', requested = now(), missing = NULL, accepted = NULL
