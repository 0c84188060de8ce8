INSERT INTO written (region, shard, origin, upto, tenure, tenures) VALUES ($1::region_type, $2, $3, $4, $7, $8)
ON CONFLICT (region, shard) DO UPDATE
SET origin = excluded.origin, upto = excluded.upto, tenure = excluded.tenure, tenures = excluded.tenures
WHERE written.origin = $5 AND written.upto = $6
