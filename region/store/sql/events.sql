INSERT INTO events/*crdb @events_pkey*/
  (region, conv, ts, n, origin, seq, author, key, kind, text, raw, data, ref_origin, ref_seq, members, mentions, sealed)
SELECT $1::region_type, conv, ts, n, origin, seq, author, key, kind, text, raw, data, ref_origin, ref_seq, members::jsonb, mentions::jsonb, sealed
FROM unnest($2::uuid[], $3::int8[], $4::int4[], $5::text[], $6::int8[], $7::text[], $8::text[], $9::text[], $10::text[], $11::bytea[], $12::bytea[],
            $13::text[], $14::int8[], $15::text[], $16::text[], $17::bytea[])
  AS e (conv, ts, n, origin, seq, author, key, kind, text, raw, data, ref_origin, ref_seq, members, mentions, sealed)
ON CONFLICT (region, conv, ts, n, origin) DO UPDATE
SET kind = excluded.kind, text = excluded.text, raw = excluded.raw, data = excluded.data, ref_origin = excluded.ref_origin, ref_seq = excluded.ref_seq,
    members = excluded.members, mentions = excluded.mentions, sealed = excluded.sealed
WHERE $18::bool
