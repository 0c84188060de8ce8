-- PostgreSQL ends a scan only by the first column of a row comparison, so a single shard is a case of its own.
SELECT shard, key, item, expires
FROM records/*crdb @records_pkey*/
WHERE region = $1::region_type AND (
  ($2::int4 = $4::int4 AND shard = $2::int4 AND key >= $3::bytea AND key <= $5::bytea)
  OR ($2::int4 <> $4::int4 AND (shard, key) >= ($2::int4, $3::bytea) AND (shard, key) <= ($4::int4, $5::bytea)))
ORDER BY shard, key LIMIT $6 FOR UPDATE SKIP LOCKED
