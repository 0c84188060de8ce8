-- A ctid is unique only within a partition, so the region is needed twice.
DELETE FROM records WHERE region = $1 AND ctid = ANY (ARRAY(
  SELECT ctid FROM records WHERE region = $1 AND shard = $2 AND expires > 0 AND expires < $3 ORDER BY expires LIMIT $4))
