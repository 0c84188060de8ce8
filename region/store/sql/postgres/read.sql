-- LIMIT forces a lookup for each event. A plain join reads the whole conversation if it expects a short one.
SELECT e.origin, e.seq, e.text, e.raw, e.data, e.members, e.sealed
FROM unnest($3::text[], $4::int8[]) AS wanted (origin, seq), LATERAL (
  SELECT * FROM events WHERE region = $1 AND conv = $2 AND origin = wanted.origin AND seq = wanted.seq LIMIT 1) AS e
