DELETE FROM events WHERE region = $1::region_type AND conv = $2 AND ts > $3 AND ts <= $4
