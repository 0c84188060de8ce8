-- Unlike other scans, a sample doesn't count in position_reads.sql.
SELECT shard, origin, upto FROM written TABLESAMPLE SYSTEM (100) WHERE region = $1::region_type ORDER BY shard
