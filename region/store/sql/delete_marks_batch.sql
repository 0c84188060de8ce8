DELETE FROM marks WHERE region = $1::region_type AND conv = $2 AND member > $3 AND member <= $4
