CREATE TABLE customers (
  id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY,
  email VARCHAR(120) NOT NULL,
  name VARCHAR(80) NOT NULL,
  country CHAR(2) NOT NULL,
  newsletter TINYINT(1) NOT NULL,
  created_at DATETIME NOT NULL,
  UNIQUE KEY (email)
);

CREATE TABLE products (
  id INT AUTO_INCREMENT PRIMARY KEY,
  title VARCHAR(120) NOT NULL,
  category VARCHAR(40) NOT NULL,
  price DECIMAL(10,2) NOT NULL
);

CREATE TABLE orders (
  id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY,
  customer_id BIGINT UNSIGNED NOT NULL,
  status ENUM('new','paid','shipped','refunded') NOT NULL,
  channel VARCHAR(20) NOT NULL,
  coupon VARCHAR(20),
  total DECIMAL(12,2) NOT NULL,
  created_at DATETIME NOT NULL,
  shipped_at DATETIME,
  KEY (customer_id),
  KEY (created_at)
);

CREATE TABLE order_items (
  id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY,
  order_id BIGINT UNSIGNED NOT NULL,
  product_id INT NOT NULL,
  quantity INT NOT NULL,
  price DECIMAL(10,2) NOT NULL,
  KEY (order_id)
);

CREATE TABLE events (
  id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY,
  customer_id BIGINT UNSIGNED,
  session CHAR(32) NOT NULL,
  kind VARCHAR(20) NOT NULL,
  url VARCHAR(255) NOT NULL,
  millis INT NOT NULL,
  props JSON NOT NULL,
  created_at TIMESTAMP NOT NULL
);
