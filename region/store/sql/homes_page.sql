SELECT conv FROM members WHERE region = $1::region_type AND member = $2 AND conv > $3 AND conv <= $4
ORDER BY conv LIMIT 1 OFFSET $5
