CREATE TABLE accounts (
  id BIGINT AUTO_INCREMENT PRIMARY KEY,
  name VARCHAR(255) NOT NULL,
  plan ENUM('starter','team','enterprise') NOT NULL,
  industry VARCHAR(60),
  signed_up_on DATE NOT NULL
);

CREATE TABLE agents (
  id INT AUTO_INCREMENT PRIMARY KEY,
  name VARCHAR(150) NOT NULL,
  team VARCHAR(50) NOT NULL,
  hourly_rate DECIMAL(8,2) NOT NULL
);

CREATE TABLE invoices (
  id BIGINT AUTO_INCREMENT PRIMARY KEY,
  account_id BIGINT NOT NULL,
  amount DECIMAL(12,2) NOT NULL,
  due_on DATE NOT NULL,
  paid_on DATE,
  FOREIGN KEY (account_id) REFERENCES accounts (id)
);

CREATE TABLE tickets (
  id BIGINT AUTO_INCREMENT PRIMARY KEY,
  account_id BIGINT NOT NULL,
  assignee_id INT,
  requester_email VARCHAR(254) NOT NULL,
  subject VARCHAR(255) NOT NULL,
  status ENUM('open','pending','solved','closed') NOT NULL,
  priority ENUM('low','normal','high','urgent') NOT NULL,
  channel VARCHAR(20) NOT NULL,
  rating SMALLINT,
  custom_fields JSON,
  due_on DATE,
  created_at DATETIME(6) NOT NULL,
  solved_at DATETIME(6),
  deleted_at DATETIME(6),
  FOREIGN KEY (account_id) REFERENCES accounts (id)
);

CREATE TABLE messages (
  id BIGINT AUTO_INCREMENT PRIMARY KEY,
  ticket_id BIGINT NOT NULL,
  agent_id INT,
  author_type VARCHAR(255) NOT NULL,
  is_public TINYINT(1) NOT NULL,
  body TEXT NOT NULL,
  sentiment DOUBLE,
  billable_hours DECIMAL(5,2),
  created_at DATETIME(6) NOT NULL,
  FOREIGN KEY (ticket_id) REFERENCES tickets (id)
);
