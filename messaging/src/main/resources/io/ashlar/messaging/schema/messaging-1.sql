-- The outbox and the inbox of Ashlar, version 1, for PostgreSQL 13 or newer.
-- docs/formats/messages.md explains the tables.

CREATE TABLE IF NOT EXISTS ashlar_schema (part text PRIMARY KEY, version int NOT NULL);
INSERT INTO ashlar_schema VALUES ('messaging', 1);

-- Messages that the relay has not claimed yet. One index keeps the writers' transactions cheap.
CREATE TABLE ashlar_outbox (
  seq      bigint GENERATED ALWAYS AS IDENTITY,
  id       uuid     NOT NULL,
  bucket   smallint NOT NULL,
  topic    text COLLATE "C" NOT NULL,
  envelope bytea    NOT NULL,
  written_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  PRIMARY KEY (topic, bucket, seq)
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000,
        vacuum_truncate = false);

-- The relay that currently sends a topic.
CREATE TABLE ashlar_outbox_lease (
  topic        text COLLATE "C" PRIMARY KEY,
  writer_id    uuid NOT NULL DEFAULT gen_random_uuid(), -- the broker fences relays by this id
  token        uuid,                                    -- new for each acquisition
  leased_until timestamptz NOT NULL DEFAULT '-infinity'
) WITH (fillfactor = 30);

-- Claimed messages. Sent ones are kept for the retention time, to be traced or replayed.
CREATE TABLE ashlar_outbox_batch (
  seq        bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  topic      text COLLATE "C" NOT NULL,
  bucket     smallint NOT NULL,
  sent_at    timestamptz,
  ids        uuid[]   NOT NULL,
  written_at timestamptz[] NOT NULL,
  envelopes  bytea    NOT NULL
) WITH (autovacuum_vacuum_scale_factor = 0.01);
ALTER TABLE ashlar_outbox_batch ALTER ids SET STORAGE EXTERNAL, ALTER envelopes SET STORAGE EXTERNAL;
CREATE INDEX ashlar_outbox_batch_unsent ON ashlar_outbox_batch (topic, bucket, seq) WHERE sent_at IS NULL;
CREATE INDEX ashlar_outbox_batch_age ON ashlar_outbox_batch (sent_at) WHERE sent_at IS NOT NULL;

-- The outbox is usually empty when PostgreSQL collects its statistics, and a plan made for an empty
-- table scans all of it. The SET clauses keep these functions on the index when a backlog grows.

-- Returns the topics with unsent messages, in one index probe for each topic.
CREATE FUNCTION ashlar_outbox_topics() RETURNS SETOF text LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
BEGIN
  RETURN QUERY
    WITH RECURSIVE written (topic) AS (
      (SELECT topic FROM ashlar_outbox ORDER BY topic LIMIT 1)
      UNION ALL
      SELECT (SELECT o.topic FROM ashlar_outbox o WHERE o.topic > w.topic ORDER BY o.topic LIMIT 1)
      FROM written w WHERE w.topic IS NOT NULL)
    SELECT topic FROM written WHERE topic IS NOT NULL
    UNION SELECT l.topic FROM ashlar_outbox_lease l, LATERAL (
      SELECT FROM ashlar_outbox_batch b WHERE b.topic = l.topic AND b.sent_at IS NULL
      ORDER BY b.bucket, b.seq LIMIT 1) unsent;
END $$;

-- Renews a lease and returns at most one batch for each given bucket: the oldest unsent batch if
-- there is one, and otherwise a new batch of the oldest rows. Returns nothing if the lease is lost.
CREATE FUNCTION ashlar_outbox_claim(
  of_topic text, lease_token uuid, lease_millis bigint, buckets int[],
  max_messages int, max_bytes int, max_total_bytes int)
RETURNS SETOF ashlar_outbox_batch LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off
SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  candidate   record;
  batch       ashlar_outbox_batch;
  total_bytes bigint := 0;
BEGIN
  -- The writer's transaction must be durable before a consumer can see its message.
  IF current_setting('synchronous_commit') = 'off' THEN
    PERFORM set_config('synchronous_commit', 'on', true);
  END IF;
  UPDATE ashlar_outbox_lease
  SET leased_until = clock_timestamp() + lease_millis * interval '1 millisecond'
  WHERE topic = of_topic AND token = lease_token;
  IF NOT FOUND THEN
    RETURN;
  END IF;

  FOR candidate IN
    SELECT k.bucket,
           (SELECT seq FROM ashlar_outbox_batch b
            WHERE b.topic = of_topic AND b.bucket >= k.bucket AND b.bucket <= k.bucket
              AND b.sent_at IS NULL -- As a range, the bucket rules out a scan of the primary key.
            ORDER BY b.bucket, b.seq LIMIT 1) AS unsent_batch,
           (SELECT seq FROM ashlar_outbox o WHERE o.topic = of_topic AND o.bucket = k.bucket
            ORDER BY seq LIMIT 1) AS oldest_row
    FROM unnest(buckets) k (bucket)
  LOOP
    IF candidate.unsent_batch IS NOT NULL THEN
      SELECT * INTO STRICT batch FROM ashlar_outbox_batch WHERE seq = candidate.unsent_batch;
    ELSE
      CONTINUE WHEN candidate.oldest_row IS NULL;
      WITH oldest AS (
        SELECT ctid, seq, octet_length(envelope) AS bytes FROM ashlar_outbox
        WHERE topic = of_topic AND bucket = candidate.bucket ORDER BY seq LIMIT max_messages),
      taken AS (
        DELETE FROM ashlar_outbox WHERE ctid = ANY (ARRAY(
          SELECT ctid FROM (
            SELECT ctid, sum(bytes) OVER (ORDER BY seq) - bytes AS before FROM oldest) sized
          WHERE before < max_bytes))
        RETURNING seq, id, written_at, envelope)
      INSERT INTO ashlar_outbox_batch (topic, bucket, ids, written_at, envelopes)
      SELECT of_topic, candidate.bucket, array_agg(id), array_agg(written_at),
             string_agg(envelope, '' ORDER BY seq)
      FROM taken
      RETURNING * INTO batch;
    END IF;
    RETURN NEXT batch;
    total_bytes := total_bytes + octet_length(batch.envelopes);
    EXIT WHEN total_bytes >= max_total_bytes;
  END LOOP;
END $$;

-- Records that the broker has acknowledged batches. Has no effect if the lease is lost.
CREATE FUNCTION ashlar_outbox_acknowledge(of_topic text, lease_token uuid, batches bigint[])
RETURNS void LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off
SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  -- If a crash loses this transaction, the batches are only sent again.
  PERFORM set_config('synchronous_commit', 'off', true);
  PERFORM FROM ashlar_outbox_lease WHERE topic = of_topic AND token = lease_token FOR UPDATE;
  IF FOUND THEN
    UPDATE ashlar_outbox_batch SET sent_at = clock_timestamp() WHERE seq = ANY (batches);
  END IF;
END $$;

-- One row for each consumer group and topic.
CREATE TABLE ashlar_inbox (
  inbox          uuid PRIMARY KEY,
  consumer_group text NOT NULL,
  topic          text NOT NULL
);

-- Where a group continues each partition. The defaults stand for the oldest retained message.
CREATE TABLE ashlar_inbox_position (
  inbox          uuid   NOT NULL,
  partition      int    NOT NULL,
  topic_id       text   NOT NULL DEFAULT '',
  leader_epoch   int    NOT NULL DEFAULT -1,
  next_offset    bigint NOT NULL DEFAULT -1,
  scanned_offset bigint NOT NULL DEFAULT -1,
  advanced_at    timestamptz NOT NULL DEFAULT clock_timestamp(),
  stop_reason    text,                     -- set while the partition waits for an operator
  PRIMARY KEY (inbox, partition)
) WITH (fillfactor = 30);

-- The messages that a group has received within the retention time.
CREATE TABLE ashlar_inbox_seen (
  inbox       uuid NOT NULL,
  id_hash     uuid NOT NULL,               -- covers the source and the id
  id          text NOT NULL,
  handled_at  timestamptz,                 -- null if the message is held or was discarded
  received_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  PRIMARY KEY (inbox, id_hash)
);
CREATE INDEX ashlar_inbox_seen_age ON ashlar_inbox_seen (received_at);

-- Keys whose first stored message has failed. Without a due time, that message is a dead letter.
CREATE TABLE ashlar_inbox_parked (
  inbox     uuid NOT NULL,
  key_hash  uuid NOT NULL,
  attempts  int  NOT NULL,
  due_at    timestamptz,
  failure   text NOT NULL,
  failed_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  PRIMARY KEY (inbox, key_hash)
);
CREATE INDEX ashlar_inbox_parked_due ON ashlar_inbox_parked (inbox, due_at);

-- The messages of parked keys, in order.
CREATE TABLE ashlar_inbox_held (
  inbox       uuid    NOT NULL,
  key_hash    uuid    NOT NULL,
  seq         bigint GENERATED ALWAYS AS IDENTITY,
  id          text    NOT NULL,
  id_hash     uuid    NOT NULL,
  produced_at timestamptz NOT NULL,
  envelope    bytea   NOT NULL,
  PRIMARY KEY (inbox, key_hash, seq),
  FOREIGN KEY (inbox, key_hash) REFERENCES ashlar_inbox_parked
);
CREATE INDEX ashlar_inbox_held_id ON ashlar_inbox_held (id_hash);
