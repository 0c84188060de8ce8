DELETE FROM records WHERE region = $1::region_type AND shard = $2 AND key IN (
  SELECT key FROM records WHERE region = $1::region_type AND shard = $2 AND expires > 0 AND expires < $3 LIMIT $4)
