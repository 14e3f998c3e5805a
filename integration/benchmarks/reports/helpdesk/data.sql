-- Generates 1.0 million rows in DuckDB. The README explains the macros.

-- An integer from 1 to n. Small ones are much more frequent.
CREATE MACRO skewed(i, salt, n) AS 1 + floor(n * pow(below(i, salt, 1000000) / 1000000, 3))::BIGINT;

CREATE TABLE accounts AS
SELECT i AS id,
       pick(i, 1, ['Acme', 'Northwind', 'Müller', 'Bluebird', 'Summit']) || ' ' || i AS name,
       if(i <= 20, 'enterprise', pick(i, 2, ['starter', 'starter', 'team'])) AS plan,
       pick(i, 3, ['Software', 'Software', 'Retail', 'Finance', 'Health', 'Education', NULL]) AS industry,
       DATE '2022-01-01' + below(i, 4, 1095)::INT AS signed_up_on
FROM ids(2500);

CREATE TABLE agents AS
SELECT i::INT AS id,
       pick(i, 1, ['Ana', 'Ben', 'Chloé', 'Dev', 'Emma', 'José']) || ' ' || i AS name,
       pick(i, 2, ['Tier 1', 'Tier 1', 'Tier 1', 'Tier 2', 'Billing', 'Onboarding']) AS team,
       (40 + money(i, 3, 80))::DECIMAL(8, 2) AS hourly_rate
FROM ids(200);

CREATE TABLE invoices AS
SELECT i AS id,
       1 + (i - 1) % 2500 AS account_id,
       (29 + money(i, 1, (300 + 90000 // account_id)))::DECIMAL(12, 2) AS amount,
       (DATE '2025-01-15' + to_months((i - 1) // 2500))::DATE AS due_on,
       if(below(i, 2, 40) > 0, due_on + (skewed(i, 3, 60) - 14)::INT, NULL) AS paid_on
FROM ids(45000);

-- The tickets span 18 months. Recent ones are more often unsolved.
CREATE TABLE tickets AS
SELECT i AS id,
       skewed(i, 1, 2500) AS account_id,
       if(below(i, 2, 15) > 0, 1 + below(i, 3, (100 + i % 101)), NULL)::INT AS assignee_id,
       'user' || skewed(i, 4, 60) || '@company' || account_id || '.example' AS requester_email,
       ['Cannot log in', 'Question about invoice', 'API timeout', 'Password reset', 'Export fails',
        'Refund request', 'Feature request'][skewed(i, 5, 7)] || ' (ref ' || below(i, 5, 99991) || ')' AS subject,
       if(below(i, 6, 100) < if(i > 0.95 * 280000, 55, 5),
          pick(i, 7, ['open', 'open', 'pending']), pick(i, 7, ['solved', 'closed', 'closed'])) AS status,
       ['normal', 'low', 'high', 'urgent'][skewed(i, 8, 4)] AS priority,
       ['email', 'web', 'chat', 'phone', 'api'][skewed(i, 9, 5)] AS channel,
       if(status IN ('solved', 'closed') AND below(i, 10, 3) = 0, 6 - skewed(i, 10, 5), NULL)::SMALLINT AS rating,
       if(below(i, 11, 7) > 0,
          json_object('product', pick(i, 11, ['inbox', 'inbox', 'billing', 'mobile', 'analytics']),
                      'affected_users', skewed(i, 12, 100))::TEXT, NULL) AS custom_fields,
       if(priority = 'low', NULL, after_start(i * 168)::DATE + if(priority = 'normal', 5, 2)) AS due_on,
       after_start(i * 168) + to_microseconds(below(i, 13, 168000000)) AS created_at,
       if(status IN ('solved', 'closed'),
          created_at + to_seconds(900) + to_microseconds(skewed(i, 14, 9e11)), NULL) AS solved_at,
       if(below(i, 15, 50) = 0, created_at + INTERVAL 14 DAY, NULL) AS deleted_at
FROM ids(280000);

-- The number of replies varies, and some tickets have none.
CREATE TABLE messages AS
SELECT i AS id,
       t.id AS ticket_id,
       if(below(i, 0, 100) < 55, t.assignee_id, NULL) AS agent_id,
       CASE WHEN agent_id IS NOT NULL THEN 'Agent' WHEN below(i, 2, 8) = 0 THEN 'Bot' ELSE 'Contact' END AS author_type,
       (agent_id IS NULL OR below(i, 3, 5) > 0)::TINYINT AS is_public,
       ['Thanks for the update.', 'The error is still there.', 'Please see the attached log.', 'It works now.',
        'Is a refund possible?', 'We may have to cancel the subscription.'][skewed(i, 4, 6)]
         || repeat(' Here are some more details about what we have tried.', skewed(i, 5, 8) - 1)
         || ' Reference: ' || left(md5(i::TEXT), 10) AS body,
       if(author_type = 'Contact', (below(i, 6, 100003) - below(i, 7, 80021)) / 100003, NULL) AS sentiment,
       if(agent_id IS NOT NULL AND below(i, 8, 3) = 0, skewed(i, 9, 12) / 4, NULL)::DECIMAL(5, 2) AS billable_hours,
       t.created_at + to_seconds(30) + to_microseconds(
         skewed(i, 10, coalesce(0.9 * date_diff('microsecond', t.created_at, t.solved_at), 3e11))) AS created_at
FROM ids(700000)
JOIN tickets t ON t.id = greatest(1, i * 2 // 5 - below(i, 1, 50))
ORDER BY i;
