WITH refs AS (
  SELECT conv, origin, seq, kind, ref_origin, ref_seq FROM events/*crdb @events_pkey*/
  WHERE region = $1::region_type AND conv = ANY ($2::uuid[]) AND kind IN ('delete', 'dup')
), targets AS (
  SELECT conv, ref_origin AS origin, ref_seq AS seq FROM refs WHERE kind = 'delete'
), dups AS (
  SELECT conv, origin, seq, ref_origin, ref_seq FROM refs WHERE kind = 'dup'
), originals AS (
  SELECT conv, origin, seq FROM targets
  UNION SELECT conv, dups.ref_origin, dups.ref_seq FROM dups JOIN targets USING (conv, origin, seq)
), deleted AS (
  SELECT conv, origin, seq FROM originals
  UNION SELECT conv, origin, seq FROM dups WHERE (conv, ref_origin, ref_seq) IN (SELECT conv, origin, seq FROM originals)
)
UPDATE events/*crdb @events_pkey*/
SET text = '', raw = NULL, data = NULL, mentions = NULL, members = NULL, sealed = NULL
WHERE region = $1::region_type /*crdb AND conv = ANY ($2::uuid[])*/ AND (conv, ts, n, origin, seq) IN (
  SELECT conv, ts, n, origin, seq FROM events/*crdb @events_pkey*/
  WHERE region = $1::region_type AND conv = ANY ($2::uuid[]) AND kind NOT IN ('join', 'leave')
    AND (text <> '' OR raw IS NOT NULL OR data IS NOT NULL OR mentions IS NOT NULL OR members IS NOT NULL
      OR sealed IS NOT NULL)
    AND ((conv, origin, seq) IN (SELECT conv, origin, seq FROM deleted)
      OR kind = 'edit' AND (conv, ref_origin, ref_seq) IN (SELECT conv, origin, seq FROM deleted))
  LIMIT $3)
