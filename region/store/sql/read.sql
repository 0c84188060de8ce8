SELECT e.origin, e.seq, e.text, e.raw, e.data, e.members, e.sealed
FROM unnest($3::text[], $4::int8[]) AS wanted (origin, seq)
JOIN events AS e ON e.region = $1::region_type AND e.conv = $2 AND e.origin = wanted.origin AND e.seq = wanted.seq
