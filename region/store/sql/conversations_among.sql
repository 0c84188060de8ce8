SELECT conv FROM conversations/*crdb @conversations_pkey*/ WHERE region = $1::region_type AND conv = ANY ($2::uuid[])
