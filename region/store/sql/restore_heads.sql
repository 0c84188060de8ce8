-- The head of the last origin before $3. CockroachDB may read whole conversations for a lateral join that repeats this:
-- https://github.com/cockroachdb/cockroach/issues/165983
SELECT origin, seq FROM events/*crdb @events_region_conv_origin_seq_key*/
WHERE region = $1::region_type AND conv = $2 AND origin < $3 ORDER BY origin DESC, seq DESC LIMIT 1
