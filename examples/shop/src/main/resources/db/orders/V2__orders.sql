-- The orders themselves are events.
CREATE TABLE order_event (
  order_id     text,
  version      int,
  seq          bigint GENERATED ALWAYS AS IDENTITY,
  recorded_at  timestamptz NOT NULL DEFAULT clock_timestamp(),
  type         text    NOT NULL,
  payload      text    NOT NULL,
  is_projected boolean NOT NULL DEFAULT false,
  PRIMARY KEY (order_id, version)
);
CREATE INDEX ON order_event (seq) WHERE NOT is_projected;
CREATE TABLE order_request (
  customer    text,
  key         text,
  fingerprint text NOT NULL,
  order_id    text NOT NULL,
  PRIMARY KEY (customer, key)
);

CREATE TABLE order_summary (
  number       bigint NOT NULL,
  id           text   PRIMARY KEY,
  customer     text   NOT NULL,
  product_name text   NOT NULL,
  quantity     int    NOT NULL,
  cents        bigint NOT NULL,
  status       text   NOT NULL
);
CREATE INDEX ON order_summary (customer, number);

CREATE TABLE sale (
  id                 text   PRIMARY KEY,
  product_id         bigint NOT NULL,
  product_name       text   NOT NULL,
  units              int    NOT NULL,
  price_cents        bigint NOT NULL,
  pay_within_seconds int    NOT NULL
);

CREATE TABLE sale_unit (
  sale     text REFERENCES sale,
  number   int,
  buyer    text,
  order_id text UNIQUE,
  state    text NOT NULL DEFAULT 'OPEN', -- CLOSED once the sale has ended, RETURNED to the catalog
  PRIMARY KEY (sale, number),
  UNIQUE (sale, buyer)
);
