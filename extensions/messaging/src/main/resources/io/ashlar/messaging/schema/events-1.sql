-- The event store of Ashlar, version 1, for PostgreSQL 13 or newer.
-- docs/formats/messages.md explains the tables.

CREATE TABLE IF NOT EXISTS ashlar_schema (
  part text PRIMARY KEY, version int NOT NULL, installation uuid NOT NULL DEFAULT gen_random_uuid());
INSERT INTO ashlar_schema VALUES ('events', 1);

CREATE TABLE ashlar_event (
  store       text   NOT NULL,
  stream      text   NOT NULL,
  version     bigint NOT NULL,
  seq         bigint GENERATED ALWAYS AS IDENTITY,
  position    bigint,                      -- assigned after the commit
  recorded_at timestamptz NOT NULL,
  type        text   NOT NULL,
  payload     bytea  NOT NULL,
  PRIMARY KEY (store, stream, version)
);
CREATE INDEX ashlar_event_unnumbered ON ashlar_event (store, seq) WHERE position IS NULL;
CREATE UNIQUE INDEX ashlar_event_position ON ashlar_event (store, position)
  WHERE position IS NOT NULL;

-- The last assigned position of each store. Its row is the lock of the numbering.
CREATE TABLE ashlar_event_head (store text PRIMARY KEY, position bigint NOT NULL DEFAULT 0);

-- Gives the oldest committed events without a position the next positions, and returns their count.
CREATE FUNCTION ashlar_event_number(of_store text, max_events int) RETURNS bigint LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
DECLARE
  head     bigint;
  numbered bigint := 0;
  event    tid;
BEGIN
  PERFORM FROM ashlar_event WHERE store = of_store AND position IS NULL ORDER BY seq LIMIT 1;
  IF NOT FOUND THEN
    RETURN 0;
  END IF;
  -- A position must be durable before a reader can see it.
  IF current_setting('synchronous_commit') = 'off' THEN
    PERFORM set_config('synchronous_commit', 'on', true);
  END IF;
  INSERT INTO ashlar_event_head VALUES (of_store) ON CONFLICT DO NOTHING;
  SELECT position INTO head FROM ashlar_event_head WHERE store = of_store FOR UPDATE;
  FOR event IN
    SELECT ctid FROM ashlar_event WHERE store = of_store AND position IS NULL
    ORDER BY seq LIMIT max_events FOR NO KEY UPDATE
  LOOP
    numbered := numbered + 1;
    UPDATE ashlar_event SET position = head + numbered WHERE ctid = event;
  END LOOP;
  UPDATE ashlar_event_head SET position = head + numbered WHERE store = of_store;
  RETURN numbered;
END $$;

-- The latest snapshot of each stream, for each kind of state. Rows can be deleted at any time.
CREATE TABLE ashlar_event_snapshot (
  store   text   NOT NULL,
  stream  text   NOT NULL,
  kind    text   NOT NULL,
  version bigint NOT NULL,
  state   bytea  NOT NULL,
  PRIMARY KEY (store, stream, kind)
);

CREATE TABLE ashlar_projection (
  store    text   NOT NULL,
  name     text   NOT NULL,
  version  int    NOT NULL,
  position bigint NOT NULL DEFAULT 0,
  state    text   NOT NULL DEFAULT 'BUILDING' CHECK (state IN ('BUILDING', 'LIVE', 'SUPERSEDED')),
  PRIMARY KEY (store, name, version)
) WITH (fillfactor = 30);
