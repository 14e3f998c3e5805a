package io.arrowraft.sql.prepare;

import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;

/**
 * Statements like those of drivers and ORMs, on tables that are not stored. Planning them loads
 * Catalyst's classes and fills the parser's prediction cache, which takes several seconds.
 */
final class WarmUpStatements {
  static final List<TableSchema> TABLES =
      List.of(
          TableSchema.builder(Long.MAX_VALUE, new TableName("warm", "customer"))
              .required("id", DataType.INTEGER)
              .column("name", DataType.STRING)
              .column("active", DataType.BOOLEAN)
              .primaryKey("id")
              .build(),
          TableSchema.builder(Long.MAX_VALUE - 1, new TableName("warm", "sale"))
              .required("id", DataType.BIGINT)
              .column("customer", DataType.INTEGER)
              .column("price", DataType.decimal(10, 2))
              .column("sold", DataType.TIMESTAMP_NTZ)
              .primaryKey("id")
              .build());

  static final String SCRIPT =
      """
      SELECT 1, 'a', now(), database(), version(), @@autocommit AS autocommit;
      SELECT `customer`.`id`, `customer`.`name` FROM warm.`customer` WHERE `customer`.`id` = 1 LIMIT 21;
      SELECT DISTINCT name FROM warm.customer WHERE id BETWEEN 1 AND 9 ORDER BY name DESC LIMIT 5 OFFSET 5;
      SELECT * FROM warm.sale s WHERE s.id IN (1, 2) AND s.sold >= '2020-01-01' AND NOT (s.price < 1.5) FOR UPDATE;
      SELECT c.id, c.name, count(*) AS n, sum(s.price), avg(s.price), max(s.sold), count(DISTINCT s.id)
        FROM warm.customer c LEFT OUTER JOIN warm.sale s ON (s.customer = c.id)
        WHERE c.active = true GROUP BY c.id HAVING count(*) > 1 ORDER BY 3 DESC;
      SELECT lower(name), upper(name), concat(name, 'x'), length(name), coalesce(name, ''), substring(name, 1, 2),
        CASE WHEN id > 1 THEN 'a' ELSE 'b' END, CAST(id AS DECIMAL(10, 2)) / 3
        FROM warm.customer WHERE name LIKE 'a%' OR name IS NULL;
      SELECT c.id, (SELECT count(*) FROM warm.sale WHERE customer = c.id) AS n FROM warm.customer c
        WHERE EXISTS (SELECT 1 AS a FROM warm.sale s WHERE s.customer = c.id LIMIT 1)
        AND c.id NOT IN (SELECT customer FROM warm.sale);
      WITH recent AS (SELECT * FROM warm.sale WHERE sold > now() - INTERVAL 1 DAY)
        SELECT r.id, row_number() OVER (PARTITION BY customer ORDER BY price) AS n, EXTRACT(YEAR FROM sold), round(price, 1)
        FROM recent r INNER JOIN warm.customer c ON c.id = r.customer;
      SELECT count(*) FROM (SELECT id FROM warm.customer UNION SELECT customer FROM warm.sale) AS u;
      INSERT INTO warm.sale (id, customer, price, sold) VALUES (1, 2, 3.5, '2020-01-01 00:00:00');
      INSERT INTO warm.customer VALUES (1, 'a', true) ON DUPLICATE KEY UPDATE name = VALUES(name);
      UPDATE warm.sale SET price = price + 1, sold = now() WHERE id = 1;
      DELETE FROM warm.sale WHERE sale.id IN (1, 2);
      """;

  private WarmUpStatements() {}
}
