SELECT (SELECT count(*) FROM events WHERE region = $1::region_type AND author = $2),
  (SELECT count(*) FROM members WHERE region = $1::region_type AND member = $2)
