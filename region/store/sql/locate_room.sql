SELECT (SELECT count(*) FROM events WHERE region = $1::region_type AND conv = $2),
  (SELECT count(*) FROM conversations WHERE region = $1::region_type AND conv = $2)
