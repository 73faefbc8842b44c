-- What each shard stores, format 1. docs/formats/sharding.md explains the tables.

CREATE TABLE IF NOT EXISTS ashlar_sharding.shard (
  name    text PRIMARY KEY,
  cluster uuid   NOT NULL,
  format  int    NOT NULL,
  version bigint NOT NULL,           -- of the shard map; a migration also raises it
  shards  text[] NOT NULL,
  ready   bigint NOT NULL DEFAULT 0  -- the version of a switch for which this shard has all rows
);
CREATE TABLE IF NOT EXISTS ashlar_sharding.bucket (
  bucket int PRIMARY KEY, owner text NOT NULL, copy text, incoming boolean NOT NULL);
CREATE TABLE IF NOT EXISTS ashlar_sharding.marker (id uuid PRIMARY KEY);

-- The fence runs for every role that writes, and the map holds no secrets.
GRANT USAGE ON SCHEMA ashlar_sharding TO PUBLIC;
GRANT SELECT ON ashlar_sharding.shard, ashlar_sharding.bucket TO PUBLIC;

-- Guards a query. A stable function reads from the snapshot of the statement that calls it, so the
-- version describes exactly the rows that the query sees.
CREATE OR REPLACE FUNCTION ashlar_sharding.require_version(expected bigint) RETURNS boolean
LANGUAGE plpgsql STABLE PARALLEL SAFE AS $$
BEGIN
  IF (SELECT version FROM ashlar_sharding.shard) IS DISTINCT FROM expected THEN
    RAISE 'the shard map is not at version %', expected USING ERRCODE = 'AS002';
  END IF;
  RETURN true;
END $$;

-- A switch commits on the source first. The target already owns the bucket for a caller that knows
-- of that commit.
CREATE OR REPLACE FUNCTION ashlar_sharding.owns(wanted int, known_version bigint) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  -- A snapshot can be older than a switch. Locking the row then fails with a serialization error.
  IF current_setting('transaction_isolation') IN ('repeatable read', 'serializable')
      AND current_setting('transaction_read_only') = 'off' THEN
    PERFORM FROM ashlar_sharding.bucket WHERE bucket = wanted FOR SHARE;
  END IF;
  RETURN EXISTS (
    SELECT FROM ashlar_sharding.bucket b, ashlar_sharding.shard s
    WHERE b.bucket = wanted AND (b.owner = s.name
      OR b.incoming AND b.copy = s.name AND s.ready > s.version AND s.ready <= known_version));
END $$;

-- The advisory locks have the class "ashl" in ASCII. The key -1 stands for all moving buckets.
CREATE OR REPLACE FUNCTION ashlar_sharding.share(bucket int) RETURNS void
LANGUAGE sql AS 'SELECT pg_advisory_xact_lock_shared(1634953324, bucket)';

CREATE OR REPLACE FUNCTION ashlar_sharding.pause(buckets int[]) RETURNS bigint
LANGUAGE sql AS 'SELECT count(pg_advisory_xact_lock(1634953324, b)) FROM unnest(buckets || -1) b';

-- Keeps a bucket from moving until the transaction ends, if this shard owns it.
CREATE OR REPLACE FUNCTION ashlar_sharding.hold(
  wanted int, known_version bigint, OUT is_held boolean, OUT shard_name text, OUT map_version bigint)
LANGUAGE plpgsql AS $$
BEGIN
  IF pg_is_in_recovery() THEN
    RAISE 'a replica cannot hold a bucket' USING ERRCODE = '55000', HINT = 'Connect to the primary.';
  END IF;
  PERFORM ashlar_sharding.share(wanted);
  is_held := ashlar_sharding.owns(wanted, known_version);
  IF is_held THEN
    PERFORM set_config('ashlar.bucket', wanted::text, true);
  END IF;
  SELECT name, version INTO shard_name, map_version FROM ashlar_sharding.shard;
END $$;

CREATE OR REPLACE FUNCTION ashlar_sharding.require_hold() RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  IF coalesce(current_setting('ashlar.bucket', true), '') = '' THEN
    RAISE 'the work has ended its own transaction'
      USING ERRCODE = '2D000', HINT = 'Return to commit, or throw to roll back.';
  END IF;
END $$;

-- Checks each written row. A lock for each bucket would fill the lock table in a bulk load, so
-- writers of buckets that they do not hold share one lock, and take it only while the bucket moves.
CREATE OR REPLACE FUNCTION ashlar_sharding.require_bucket(wanted int) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  IF wanted::text = current_setting('ashlar.bucket', true) THEN
    RETURN;
  END IF;
  PERFORM ashlar_sharding.share(-1) FROM ashlar_sharding.bucket WHERE bucket = wanted AND incoming;
  IF NOT ashlar_sharding.owns(wanted, 0) THEN
    RAISE 'the row''s bucket % belongs to shard %, not to %', wanted,
      (SELECT owner FROM ashlar_sharding.bucket WHERE bucket = wanted),
      (SELECT name FROM ashlar_sharding.shard)
      USING ERRCODE = 'AS001', HINT = 'Write the row in a transaction on its own key.';
  END IF;
END $$;
