-- Until the transaction ends, plan each statement for its arguments, and read rows in the order of an index. A plan
-- that expects few rows between two bounds may otherwise read and sort all of them to find the first few. A sort that
-- remains would look costly enough for JIT. CockroachDB has only the first setting, and ignores it outside BEGIN.
SELECT set_config(name, CASE name WHEN 'plan_cache_mode' THEN 'force_custom_plan' ELSE 'off' END, true)
FROM pg_catalog.pg_settings WHERE name IN ('plan_cache_mode', 'enable_sort', 'enable_incremental_sort', 'jit')
