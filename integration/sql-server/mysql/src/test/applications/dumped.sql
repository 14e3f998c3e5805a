-- A database with the extreme values of each type, for the tests of the dump tools.
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';

CREATE TABLE numbers (
  id BIGINT UNSIGNED PRIMARY KEY, flag TINYINT(1), medium MEDIUMINT, padded INT(5) UNSIGNED ZEROFILL, exact DECIMAL(38, 10),
  single FLOAT, wide DOUBLE, rounded DOUBLE(8, 2), bits BIT(12));
INSERT INTO numbers VALUES
  (0, -128, -8388608, 0, -9999999999999999999999999999.9999999999, -1.5e38, 1e-300, -0.005, b'0'),
  (9223372036854775807, 2, 8388607, 4294967295, 0.0000000001, 0.1, 0.1, 999999.99, b'111111111111'),
  (1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);

CREATE TABLE times (
  id INT PRIMARY KEY, day DATE, moment DATETIME(6), stamp TIMESTAMP(3)  NULL ON UPDATE CURRENT_TIMESTAMP(3),
  clock TIME(2), season YEAR);
INSERT INTO times VALUES
  (1, '1582-10-10', '1000-01-01', '1970-01-01 00:00:01', '00:00:00', 0),
  (2, '0001-01-01', '9999-12-31 23:59:59.999999', '2038-01-19 03:14:07.999', '23:59:59.99', 2155);

CREATE TABLE `order` (
  id INT AUTO_INCREMENT PRIMARY KEY, code CHAR(4) COLLATE utf8mb4_bin, name VARCHAR(40) NOT NULL DEFAULT 'it''s' COMMENT 'A \\ comment',
  legacy VARCHAR(10) CHARACTER SET latin1, body MEDIUMTEXT, hash BINARY(4), content LONGBLOB, size ENUM('small', 'large'),
  tags SET('a', 'b', 'c'), details JSON, UNIQUE KEY (name), KEY body_prefix (body(10))) COMMENT 'Orders';
INSERT INTO `order` VALUES
  (0, 'a', 'Zoë 😀', 'cafe', 'Quotes '' " \\ \0 \Z \n and ; -- /* */', 'a', x'00ff275c0a0d1a80', 'large', 'c,a', '{"b": [1, 2.5, null], "aa": "é"}'),
  (7, '', '', '', '', x'ffffffff', '', 'small', '', 'null');

CREATE TABLE item (
  order_id INT, price DECIMAL(8, 2) CHECK (price >= 0), quantity INT,
  CONSTRAINT of_order FOREIGN KEY (order_id) REFERENCES `order` (id) ON DELETE CASCADE);
INSERT INTO item (order_id, price, quantity) VALUES (7, 1.25, 3), (7, 1.25, 3), (0, 0, NULL);

CREATE VIEW totals AS
  SELECT o.name, ifnull(sum(i.price * i.quantity), 0) AS total FROM `order` o LEFT JOIN item i ON i.order_id = o.id GROUP BY o.name;
