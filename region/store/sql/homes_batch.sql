UPDATE members SET home = $5 WHERE region = $1::region_type AND member = $2 AND conv > $3 AND conv <= $4 AND home <> $5
