DELETE FROM speed WHERE ctid = ANY (ARRAY(
  SELECT ctid FROM speed WHERE region = $1 AND minute < $2 ORDER BY minute LIMIT $3))
