SELECT coalesce(sum(seq_scan + idx_scan), 0)::int8 FROM pg_catalog.pg_stat_user_tables
WHERE relid = to_regclass(quote_ident('written_' || $1::region_type))
