SELECT region::text, sum(events)::int8, sum(conversations)::int8
FROM (
    SELECT region, count(*) AS events, 0 AS conversations FROM events WHERE conv = $1 GROUP BY region
    UNION ALL
    SELECT region, 0, count(*) FROM conversations WHERE conv = $1 GROUP BY region
) AS found
GROUP BY region ORDER BY 1
