-- The low 42 bits of ts are the time, and the others the epoch. An event that a server made has its ID as its key.
UPDATE events SET text = '', raw = NULL, data = NULL, mentions = NULL, members = NULL, sealed = NULL
WHERE region = $1::region_type AND (conv, ts, n, origin, seq) IN (
  SELECT e.conv, e.ts, e.n, e.origin, e.seq
  FROM unnest($3::text[], $4::int8[]) AS upto (origin, seq)
  JOIN events AS e ON e.region = $1::region_type AND e.conv = $2 AND e.origin = upto.origin AND e.seq <= upto.seq
  WHERE e.ts % 4398046511104 < $5
    AND (e.kind IN ('message', 'edit', 'reaction') OR e.key <> e.origin || '/' || e.seq::text)
    AND e.kind NOT IN ('join', 'leave')
    AND (e.text <> '' OR e.raw IS NOT NULL OR e.data IS NOT NULL OR e.mentions IS NOT NULL OR e.members IS NOT NULL
      OR e.sealed IS NOT NULL)
  LIMIT $6)
