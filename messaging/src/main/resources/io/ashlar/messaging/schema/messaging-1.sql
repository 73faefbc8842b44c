-- The outbox and the inbox of Ashlar, version 1, for PostgreSQL 13 or newer.
-- docs/formats/messages.md explains the tables.

CREATE TABLE IF NOT EXISTS ashlar_schema (part text PRIMARY KEY, version int NOT NULL);
INSERT INTO ashlar_schema VALUES ('messaging', 1);

-- Messages that have no number yet. One index keeps the writers' transactions cheap.
CREATE TABLE ashlar_outbox (
  seq      bigint GENERATED ALWAYS AS IDENTITY,
  id       uuid     NOT NULL,
  bucket   smallint NOT NULL,
  topic    text COLLATE "C" NOT NULL,
  envelope bytea    NOT NULL,
  PRIMARY KEY (topic, bucket, seq)
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000,
        vacuum_truncate = false);

-- The counter of each bucket. While sent < numbered, the bucket's last batch is unacknowledged.
CREATE TABLE ashlar_outbox_bucket (
  topic         text COLLATE "C" NOT NULL,
  bucket        smallint NOT NULL,
  origin        text,                      -- the incarnation of the database that began the epoch
  epoch         uuid,
  inherited_seq bigint NOT NULL DEFAULT 0, -- rows up to this one may be older than the epoch
  numbered      bigint NOT NULL DEFAULT 0,
  sent          bigint NOT NULL DEFAULT 0,
  numbered_at   timestamptz,
  leased_until  timestamptz NOT NULL DEFAULT '-infinity',
  PRIMARY KEY (topic, bucket)
) WITH (fillfactor = 30);

-- Numbered messages. Sent ones are kept for the retention time, to be traced or sent again.
CREATE TABLE ashlar_outbox_batch (
  topic        text COLLATE "C" NOT NULL,
  bucket       smallint NOT NULL,
  epoch        uuid     NOT NULL,
  first_number bigint   NOT NULL,
  last_number  bigint   NOT NULL,
  after_epoch  uuid,                       -- the predecessor of the first message
  after_number bigint   NOT NULL,
  after_at     timestamptz,
  inherited    boolean  NOT NULL,
  numbered_at  timestamptz NOT NULL,
  sent_at      timestamptz,
  ids          uuid[]   NOT NULL,
  envelopes    bytea    NOT NULL,
  PRIMARY KEY (epoch, last_number)
) WITH (fillfactor = 80);
ALTER TABLE ashlar_outbox_batch ALTER ids SET STORAGE EXTERNAL, ALTER envelopes SET STORAGE EXTERNAL;
CREATE INDEX ashlar_outbox_batch_age ON ashlar_outbox_batch (numbered_at);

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
    UNION SELECT topic FROM ashlar_outbox_bucket WHERE sent < numbered;
END $$;

-- Leases buckets of a topic and returns one batch of each: the unacknowledged one if there is one,
-- otherwise the oldest committed rows, which get their numbers here.
CREATE FUNCTION ashlar_outbox_claim(
  of_topic text, max_buckets int, max_messages int, max_bytes int, lease_millis bigint)
RETURNS SETOF ashlar_outbox_batch LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off
SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  b     ashlar_outbox_bucket;
  batch ashlar_outbox_batch;
  -- Every restore starts the server, creates the database, or rewrites the table.
  here  text := concat_ws('/', extract(epoch FROM pg_postmaster_start_time()),
                          (SELECT oid FROM pg_database WHERE datname = current_database()),
                          pg_relation_filenode('ashlar_outbox_bucket'));
BEGIN
  -- A number must be durable before a consumer can see it.
  IF current_setting('synchronous_commit') = 'off' THEN
    PERFORM set_config('synchronous_commit', 'on', true);
  END IF;
  IF NOT EXISTS (SELECT FROM ashlar_outbox_bucket WHERE topic = of_topic) THEN
    INSERT INTO ashlar_outbox_bucket (topic, bucket)
    SELECT of_topic, generate_series(0, 63) ON CONFLICT DO NOTHING;
  END IF;

  FOR b IN
    SELECT * FROM ashlar_outbox_bucket k
    WHERE k.topic = of_topic AND k.leased_until <= clock_timestamp()
      AND (k.sent < k.numbered
           OR (SELECT o.seq FROM ashlar_outbox o WHERE o.topic = k.topic AND o.bucket = k.bucket
               ORDER BY o.seq LIMIT 1) IS NOT NULL)
    ORDER BY k.leased_until LIMIT max_buckets FOR UPDATE SKIP LOCKED
  LOOP
    IF b.sent < b.numbered THEN
      SELECT * INTO STRICT batch FROM ashlar_outbox_batch
      WHERE epoch = b.epoch AND last_number = b.numbered;
    ELSE
      batch.after_epoch := b.epoch;
      batch.after_number := b.numbered;
      IF b.origin IS DISTINCT FROM here THEN
        b.origin := here;
        b.epoch := gen_random_uuid();
        b.numbered := 0;
        b.inherited_seq := coalesce((SELECT seq FROM ashlar_outbox
          WHERE topic = b.topic AND bucket = b.bucket ORDER BY seq DESC LIMIT 1), 0);
      END IF;
      WITH oldest AS (
        SELECT ctid, seq, octet_length(envelope) AS bytes FROM ashlar_outbox
        WHERE topic = b.topic AND bucket = b.bucket ORDER BY seq LIMIT max_messages),
      taken AS (
        DELETE FROM ashlar_outbox WHERE ctid = ANY (ARRAY(
          SELECT ctid FROM (
            SELECT ctid, sum(bytes) OVER (ORDER BY seq) - bytes AS before FROM oldest) sized
          WHERE before < max_bytes))
        RETURNING seq, id, envelope)
      INSERT INTO ashlar_outbox_batch
      SELECT b.topic, b.bucket, b.epoch, b.numbered + 1, b.numbered + count(*),
             batch.after_epoch, batch.after_number, b.numbered_at, min(seq) <= b.inherited_seq,
             clock_timestamp(), NULL, array_agg(id), string_agg(envelope, '' ORDER BY seq)
      FROM taken HAVING count(*) > 0
      RETURNING * INTO batch;
      CONTINUE WHEN NOT FOUND; -- Another relay has sent the rows since the loop's query began.
    END IF;
    UPDATE ashlar_outbox_bucket
    SET origin = b.origin, epoch = b.epoch, inherited_seq = b.inherited_seq,
        numbered = batch.last_number, sent = batch.first_number - 1,
        numbered_at = batch.numbered_at,
        leased_until = clock_timestamp() + lease_millis * interval '1 millisecond'
    WHERE topic = b.topic AND bucket = b.bucket;
    RETURN NEXT batch;
  END LOOP;
END $$;

-- Records that the broker has acknowledged batches, and ends their leases. It has no effect for a
-- batch that another relay has already reported.
CREATE FUNCTION ashlar_outbox_acknowledge(epochs uuid[], last_numbers bigint[])
RETURNS void LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off
SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  -- If a crash loses this transaction, the batches are only sent again.
  PERFORM set_config('synchronous_commit', 'off', true);
  FOR i IN 1 .. cardinality(epochs) LOOP
    WITH batch AS (
      UPDATE ashlar_outbox_batch SET sent_at = clock_timestamp()
      WHERE epoch = epochs[i] AND last_number = last_numbers[i] AND sent_at IS NULL
      RETURNING topic, bucket)
    UPDATE ashlar_outbox_bucket k SET sent = numbered, leased_until = clock_timestamp()
    FROM batch WHERE k.topic = batch.topic AND k.bucket = batch.bucket;
  END LOOP;
END $$;

-- One row for each consumer group and topic.
CREATE TABLE ashlar_inbox (
  inbox          uuid PRIMARY KEY,
  consumer_group text NOT NULL,
  topic          text NOT NULL,
  joined_at      timestamptz NOT NULL DEFAULT clock_timestamp()
);

-- The numbers that a group has accepted, from first_number to number. Both are 0 before the first.
CREATE TABLE ashlar_inbox_position (
  inbox        uuid   NOT NULL,
  epoch        uuid   NOT NULL,
  first_number bigint NOT NULL DEFAULT 0,
  number       bigint NOT NULL DEFAULT 0,
  PRIMARY KEY (inbox, epoch)
) WITH (fillfactor = 30);

-- Messages that wait behind a gap.
CREATE TABLE ashlar_inbox_early (
  inbox        uuid     NOT NULL,
  epoch        uuid     NOT NULL,
  number       bigint   NOT NULL,
  bucket       smallint NOT NULL,
  after_epoch  uuid     NOT NULL,
  after_number bigint   NOT NULL,
  envelope     bytea    NOT NULL,
  PRIMARY KEY (inbox, epoch, number)
);

-- The ids of the numbered messages that each transaction handled.
CREATE TABLE ashlar_inbox_history (
  inbox      uuid   NOT NULL,
  oldest_id  uuid   NOT NULL,
  newest_id  uuid   NOT NULL,
  buckets    bigint NOT NULL,              -- a bit for each bucket among the messages
  handled_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  ids        uuid[] NOT NULL
);
ALTER TABLE ashlar_inbox_history ALTER ids SET STORAGE EXTERNAL;
CREATE INDEX ashlar_inbox_history_ids ON ashlar_inbox_history (inbox, newest_id, oldest_id);

-- The ids of messages without numbers, from foreign producers.
CREATE TABLE ashlar_inbox_seen (
  inbox       uuid NOT NULL,
  id_hash     uuid NOT NULL,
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
