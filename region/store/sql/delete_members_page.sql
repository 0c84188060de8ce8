SELECT member FROM members WHERE region = $1::region_type AND conv = $2 AND member > $3 AND member <= $4
ORDER BY member LIMIT 1 OFFSET $5
