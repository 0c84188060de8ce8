SELECT origin, upto, coalesce(tenure, 0), tenures FROM written WHERE region = $1::region_type AND shard = $2
