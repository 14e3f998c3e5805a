-- overview
SELECT COUNT(*) AS total, COUNT(DISTINCT requester_email) AS requesters,
       SUM(CASE WHEN status IN ('open', 'pending') THEN 1 ELSE 0 END) AS unsolved,
       ROUND(AVG(rating), 2) AS avg_rating, MAX(created_at) AS latest
FROM tickets
WHERE deleted_at IS NULL;

-- daily_volume
SELECT DATE(created_at) AS created_on, channel, COUNT(*) AS total
FROM tickets
WHERE deleted_at IS NULL AND created_at >= '2025-07-01' AND created_at < '2026-07-01'
GROUP BY DATE(created_at), channel
ORDER BY created_on, channel;

-- staffing_heatmap
SELECT DAYOFWEEK(created_at) AS day_number, HOUR(created_at) AS hour_number, COUNT(*) AS incoming
FROM messages
WHERE author_type = 'Contact'
GROUP BY 1, 2
ORDER BY 1, 2;

-- backlog_age
SELECT priority,
       CASE WHEN DATEDIFF(DATE '2026-07-01', created_at) <= 7 THEN 'week'
            WHEN DATEDIFF(DATE '2026-07-01', created_at) <= 30 THEN 'month' ELSE 'older' END AS age,
       COUNT(*) AS total, COUNT(*) - COUNT(assignee_id) AS unassigned
FROM tickets
WHERE status IN ('open', 'pending') AND deleted_at IS NULL
GROUP BY priority, age
ORDER BY priority, age;

-- sla_by_plan
SELECT a.plan, t.priority, COUNT(*) AS solved,
       ROUND(100.0 * SUM(IF(DATE(t.solved_at) <= t.due_on, 1, 0)) / COUNT(*), 1) AS percent_on_time
FROM tickets t
JOIN accounts a ON a.id = t.account_id
WHERE t.solved_at IS NOT NULL AND t.due_on IS NOT NULL
GROUP BY a.plan, t.priority
ORDER BY a.plan, t.priority;

-- first_response
SELECT t.channel, COUNT(*) AS answered, AVG(TIMESTAMPDIFF(MINUTE, t.created_at, r.replied_at)) AS avg_minutes
FROM tickets t
JOIN (SELECT ticket_id, MIN(created_at) AS replied_at
      FROM messages
      WHERE author_type = 'Agent' AND is_public = 1
      GROUP BY ticket_id) r ON r.ticket_id = t.id
GROUP BY t.channel
ORDER BY t.channel;

-- resolution_percentiles
WITH ranked AS (
  SELECT priority, TIMESTAMPDIFF(MINUTE, created_at, solved_at) AS duration,
         CUME_DIST() OVER (PARTITION BY priority ORDER BY TIMESTAMPDIFF(MINUTE, created_at, solved_at)) AS fraction
  FROM tickets
  WHERE solved_at >= '2026-01-01'
)
SELECT priority, MIN(CASE WHEN fraction >= 0.5 THEN duration END) AS p50,
       MIN(CASE WHEN fraction >= 0.9 THEN duration END) AS p90
FROM ranked
GROUP BY priority;

-- agent_leaderboard
SELECT g.team, g.name, COUNT(*) AS solved, AVG(t.rating) AS avg_rating,
       RANK() OVER (PARTITION BY g.team ORDER BY COUNT(*) DESC) AS team_rank
FROM agents g
JOIN tickets t ON t.assignee_id = g.id
WHERE t.status IN ('solved', 'closed')
GROUP BY g.id, g.team, g.name
ORDER BY g.team, team_rank, g.name;

-- product_impact
SELECT COALESCE(custom_fields->>'$.product', 'unknown') AS product, COUNT(*) AS total,
       SUM(CAST(custom_fields->>'$.affected_users' AS SIGNED)) AS affected_users
FROM tickets
WHERE deleted_at IS NULL
GROUP BY 1
ORDER BY total DESC, product;

-- sentiment_trend
SELECT DATE_FORMAT(created_at, '%Y-%m') AS period, ROUND(AVG(sentiment), 4) AS mean,
       ROUND(STDDEV_SAMP(sentiment), 4) AS deviation, COUNT(CASE WHEN sentiment < -0.5 THEN 1 END) AS angry
FROM messages
WHERE sentiment IS NOT NULL
GROUP BY period
ORDER BY period;

-- churn_signals
SELECT a.id, a.name, COUNT(DISTINCT t.id) AS conversations, MAX(m.created_at) AS last_mention
FROM messages m
JOIN tickets t ON t.id = m.ticket_id
JOIN accounts a ON a.id = t.account_id
WHERE m.author_type = 'Contact' AND (m.body LIKE '%cancel%' OR m.body LIKE '%refund%')
GROUP BY a.id, a.name
ORDER BY conversations DESC, a.id
LIMIT 50;

-- billable_work
SELECT g.team, t.channel, SUM(m.billable_hours) AS total_hours, SUM(m.billable_hours * g.hourly_rate) AS fees
FROM messages m
JOIN agents g ON g.id = m.agent_id
JOIN tickets t ON t.id = m.ticket_id
WHERE m.billable_hours > 0
GROUP BY g.team, t.channel WITH ROLLUP;

-- revenue_per_ticket
WITH revenue AS (SELECT account_id, SUM(amount) AS paid FROM invoices WHERE paid_on IS NOT NULL GROUP BY account_id),
     demand AS (SELECT account_id, COUNT(*) AS total FROM tickets WHERE deleted_at IS NULL GROUP BY account_id)
SELECT a.id, a.name, a.plan, r.paid, d.total, ROUND(r.paid / NULLIF(d.total, 0), 2) AS per_ticket
FROM accounts a
LEFT JOIN revenue r ON r.account_id = a.id
LEFT JOIN demand d ON d.account_id = a.id
ORDER BY d.total DESC, a.id
LIMIT 200;

-- support_for_debtors
SELECT COALESCE(a.industry, 'Other') AS sector, COUNT(DISTINCT a.id) AS debtors, COUNT(*) AS total,
       AVG(t.rating) AS avg_rating
FROM tickets t
JOIN accounts a ON a.id = t.account_id
WHERE a.id IN (SELECT account_id FROM invoices WHERE paid_on IS NULL AND due_on < '2026-06-01')
GROUP BY sector
ORDER BY sector;

-- unanswered
SELECT t.id, t.subject, t.requester_email, t.priority, t.created_at
FROM tickets t
WHERE t.status = 'open' AND t.deleted_at IS NULL
  AND NOT EXISTS (SELECT 1 FROM messages m WHERE m.ticket_id = t.id AND m.author_type = 'Agent' AND m.is_public = 1)
ORDER BY t.created_at, t.id
LIMIT 100;

-- thread_lengths
SELECT replies, COUNT(*) AS total, AVG(rating) AS avg_rating
FROM (SELECT t.id, t.rating, COUNT(m.id) AS replies
      FROM tickets t
      LEFT JOIN messages m ON m.ticket_id = t.id AND m.is_public = 1
      WHERE t.created_at >= '2026-01-01'
      GROUP BY t.id, t.rating) threads
GROUP BY replies
ORDER BY replies;

-- backlog_history
SELECT on_date, SUM(opened) AS inflow, SUM(solved) AS outflow,
       SUM(SUM(opened) - SUM(solved)) OVER (ORDER BY on_date) AS backlog
FROM (SELECT DATE(created_at) AS on_date, 1 AS opened, 0 AS solved FROM tickets
      UNION ALL
      SELECT DATE(solved_at), 0, 1 FROM tickets WHERE solved_at IS NOT NULL) flow
GROUP BY on_date
ORDER BY on_date;

-- reply_gaps
WITH turns AS (
  SELECT author_type, created_at,
         LAG(created_at) OVER (PARTITION BY ticket_id ORDER BY created_at, id) AS previous_at
  FROM messages
  WHERE is_public = 1 AND created_at >= '2026-01-01'
)
SELECT author_type, COUNT(*) AS replies, AVG(TIMESTAMPDIFF(SECOND, previous_at, created_at)) AS avg_seconds
FROM turns
WHERE previous_at IS NOT NULL
GROUP BY author_type;

-- frequent_requesters
SELECT LOWER(requester_email) AS email, COUNT(*) AS total, COUNT(DISTINCT channel) AS channels, MIN(id) AS first_id,
       SUM(CASE WHEN LOWER(subject) REGEXP 'log in|password' THEN 1 ELSE 0 END) AS about_access
FROM tickets
GROUP BY LOWER(requester_email)
HAVING COUNT(*) >= 5
ORDER BY total DESC, first_id
LIMIT 100;

-- cohort_activity
SELECT YEAR(a.signed_up_on) AS cohort, CONCAT(YEAR(m.created_at), '-Q', QUARTER(m.created_at)) AS period,
       COUNT(DISTINCT a.id) AS active_accounts, COUNT(*) AS total, ROUND(AVG(CHAR_LENGTH(m.body))) AS avg_length
FROM messages m
LEFT JOIN tickets t ON t.id = m.ticket_id
LEFT JOIN accounts a ON a.id = t.account_id
WHERE m.author_type = 'Contact' AND a.plan <> 'starter'
GROUP BY 1, 2
ORDER BY 1, 2;
