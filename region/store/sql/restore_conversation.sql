SELECT conv, kind, name, COALESCE(zone, ''), COALESCE(zone_regions, ''), sealed
FROM conversations WHERE region = $1::region_type AND conv = $2
