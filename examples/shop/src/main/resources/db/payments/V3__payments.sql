CREATE TABLE payment (
  order_id text   PRIMARY KEY,
  cents    bigint NOT NULL,
  status   text   NOT NULL,
  url      text   NOT NULL
);

CREATE TABLE webhook_nonce (nonce uuid PRIMARY KEY, received timestamptz NOT NULL DEFAULT now());
