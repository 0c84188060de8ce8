SELECT conv, ts, n, origin, seq, author, key, kind, text, raw, data, ref_origin, ref_seq, members, mentions, sealed
FROM events
WHERE region = $1::region_type AND conv = $2 AND (ts, n, origin) > ($3, $4, $5)
  AND seq > coalesce((SELECT h.seq FROM unnest($6::text[], $7::int8[]) AS h (origin, seq) WHERE h.origin = events.origin), 0)
ORDER BY ts, n, origin LIMIT $8
