CREATE TABLE preference (customer text PRIMARY KEY, receipts boolean NOT NULL, reminders boolean NOT NULL);

CREATE TABLE unpaid_order (order_id text PRIMARY KEY);
