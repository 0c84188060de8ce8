SELECT conv, ts, n, origin, seq, author, key, kind, text, raw, data, ref_origin, ref_seq, members, mentions, sealed
FROM events/*crdb @events_pkey*/
WHERE region = $1::region_type AND conv = $2 AND ts <= $3
  AND seq <= coalesce(($5::int8[])[array_position($4::text[], origin)], 0)
ORDER BY ts DESC, n DESC, origin DESC LIMIT $6
