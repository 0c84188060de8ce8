UPDATE members SET home = moved.home
FROM unnest($2::text[], $3::text[]) AS moved (name, home)
WHERE members.region = $1::region_type AND members.member = moved.name AND members.home <> moved.home
