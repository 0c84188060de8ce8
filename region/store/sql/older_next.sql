SELECT conv, done, requested, coalesce(missing, 0), coalesce(accepted, false) FROM older
WHERE region = $1::region_type AND shard = $2 AND conv > $3 ORDER BY conv LIMIT $4
