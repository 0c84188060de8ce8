INSERT INTO conversations (region, conv, kind, name, zone, zone_regions)
SELECT $1::region_type, conv, kind, name, NULLIF(zone, ''), NULLIF(zone_regions, '')
FROM unnest($2::uuid[], $3::text[], $4::text[], $5::text[], $6::text[]) AS c (conv, kind, name, zone, zone_regions)
ON CONFLICT (region, conv) DO UPDATE SET name = excluded.name
