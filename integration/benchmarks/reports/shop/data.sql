-- Generates 2.6 million rows in DuckDB. The README explains the macros.

CREATE TABLE customers AS
SELECT i AS id,
       'user' || i || '@example.com' AS email,
       'Name ' || below(i, 1, 30000) AS name,
       pick(i, 2, ['US', 'DE', 'FR', 'JP', 'BR', 'IN', 'GB']) AS country,
       below(i, 3, 2)::TINYINT AS newsletter,
       after_start(i * 600) AS created_at
FROM ids(100000);

CREATE TABLE products AS
SELECT i AS id,
       'Product ' || i AS title,
       'Category ' || below(i, 1, 25) AS category,
       money(i, 2, 200) AS price
FROM ids(10000);

CREATE TABLE orders AS
SELECT i AS id,
       1 + below(i, 1, 100000) AS customer_id,
       pick(i, 2, ['new', 'paid', 'shipped', 'shipped', 'shipped', 'refunded']) AS status,
       pick(i, 3, ['web', 'web', 'ios', 'android', 'store']) AS channel,
       if(below(i, 4, 5) = 0, 'save' || below(i, 5, 40), NULL) AS coupon,
       money(i, 6, 500) AS total,
       after_start(i * 126) AS created_at,
       if(below(i, 7, 4) > 0, after_start(i * 126 + below(i, 8, 500000)), NULL) AS shipped_at
FROM ids(500000);

CREATE TABLE order_items AS
SELECT i AS id,
       (i + 1) // 2 AS order_id,
       (1 + below(i, 1, 10000))::INT AS product_id,
       (1 + below(i, 2, 5))::INT AS quantity,
       money(i, 3, 200) AS price
FROM ids(1000000);

-- A session has eight events.
CREATE TABLE events AS
SELECT i AS id,
       if(below(i // 8, 1, 4) > 0, 1 + below(i // 8, 2, 100000), NULL) AS customer_id,
       md5((i // 8)::TEXT) AS session,
       pick(i, 3, ['view', 'view', 'view', 'search', 'cart', 'buy']) AS kind,
       'https://example.com/' || pick(i, 4, ['product', 'product', 'list', 'help'])
         || '/' || below(i, 5, 1 + below(i, 6, 10000))
         || pick(i, 7, ['', '', '?src=mail', '?src=feed']) AS url,
       below(i, 8, 3000)::INT AS millis,
       json_object('score', below(i, 9, 100), 'device', pick(i, 10, ['phone', 'tablet', 'desktop']))::TEXT AS props,
       after_start(55000000 + i * 8) AS created_at
FROM ids(1000000);
