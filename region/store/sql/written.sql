INSERT INTO written (region, shard, origin, upto, tenure, tenures)
SELECT $1::region_type, $2::int4, $3::text, $4::int8, $7::int8, $8::bytea
WHERE $5::text = '' OR EXISTS (SELECT 1 FROM written WHERE region = $1::region_type AND shard = $2::int4)
ON CONFLICT (region, shard) DO UPDATE
SET origin = excluded.origin, upto = excluded.upto, tenure = excluded.tenure, tenures = excluded.tenures
WHERE written.origin = $5 AND written.upto = $6
