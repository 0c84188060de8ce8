-- PostgreSQL ends a scan only by the first column of a row comparison, so a single conversation is a case of its own.
SELECT conv, ts, n, origin, seq, author, key, kind, text, raw, data, ref_origin, ref_seq, members, mentions, sealed
FROM events/*crdb @events_pkey*/
WHERE region = $1::region_type AND (
  ($2::uuid = $6::uuid AND conv = $2::uuid
    AND (ts, n, origin) >= ($3::int8, $4::int4, $5::text) AND (ts, n, origin) <= ($7::int8, $8::int4, $9::text))
  OR ($2::uuid <> $6::uuid AND (conv, ts, n, origin) >= ($2::uuid, $3::int8, $4::int4, $5::text)
    AND (conv, ts, n, origin) <= ($6::uuid, $7::int8, $8::int4, $9::text)))
ORDER BY conv, ts, n, origin LIMIT $10 FOR UPDATE SKIP LOCKED
