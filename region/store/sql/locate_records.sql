SELECT DISTINCT region::text FROM records WHERE key = ANY ($1::bytea[]) ORDER BY 1
