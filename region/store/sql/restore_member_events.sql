SELECT conv, ts, n, origin, seq, author, key, kind, text, raw, data, ref_origin, ref_seq, members, mentions, sealed
FROM events/*crdb @events_region_conv_origin_seq_key*/
WHERE region = $1::region_type AND conv = $2 AND origin = $3 AND seq > $4 AND seq <= $5 AND kind IN ('join', 'leave')