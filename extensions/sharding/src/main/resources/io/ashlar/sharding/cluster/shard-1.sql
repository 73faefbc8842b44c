-- What each shard stores, format 1. docs/formats/sharding.md explains the tables.

CREATE TABLE IF NOT EXISTS ashlar_sharding.shard (
  name    text PRIMARY KEY,
  cluster uuid   NOT NULL,
  format  int    NOT NULL,
  version bigint NOT NULL,           -- of the shard map and the rules
  shards  text[] NOT NULL,
  ready   bigint NOT NULL DEFAULT 0  -- the version of a switch for which this shard has all rows
);
CREATE TABLE IF NOT EXISTS ashlar_sharding.bucket (
  bucket int PRIMARY KEY, owner text NOT NULL, copy text, incoming boolean NOT NULL);
CREATE TABLE IF NOT EXISTS ashlar_sharding.marker (id uuid PRIMARY KEY);
CREATE TABLE IF NOT EXISTS ashlar_sharding.rule (
  name text PRIMARY KEY, strategy text NOT NULL, key text NOT NULL, arguments bigint[] NOT NULL);

-- The last transaction on all shards that has committed here. Only the home shard has its details.
CREATE TABLE IF NOT EXISTS ashlar_sharding.change (
  singleton  boolean PRIMARY KEY DEFAULT true,
  number     bigint NOT NULL DEFAULT 0,
  id         text   NOT NULL DEFAULT '',
  author     name   NOT NULL DEFAULT '',
  digest     text   NOT NULL DEFAULT '',
  statements text[] NOT NULL DEFAULT '{}',
  targets    text[] NOT NULL DEFAULT '{}'  -- for each statement its shard, or '' for all
);

CREATE OR REPLACE FUNCTION ashlar_sharding.sign() RETURNS trigger
LANGUAGE plpgsql AS $$
BEGIN
  NEW.author := session_user;
  RETURN NEW;
END $$;

CREATE OR REPLACE TRIGGER ashlar_fence_author BEFORE INSERT OR UPDATE ON ashlar_sharding.change
FOR EACH ROW EXECUTE FUNCTION ashlar_sharding.sign();

-- While this number exceeds change.number, the home shard may have committed a change that is
-- missing here. It has its own table, because that change keeps the row above locked.
CREATE TABLE IF NOT EXISTS ashlar_sharding.pending (
  singleton boolean PRIMARY KEY DEFAULT true, number bigint NOT NULL DEFAULT 0);

CREATE TABLE IF NOT EXISTS ashlar_sharding.exhausted (sequence regclass PRIMARY KEY);

-- Lists each partition under the name of its table, whose rule applies to it.
CREATE OR REPLACE VIEW ashlar_sharding.relation AS
SELECT c.oid, root.relname, c.relnamespace, c.relkind, c.reltype
FROM pg_class c JOIN pg_class root ON root.oid = coalesce(pg_partition_root(c.oid), c.oid)
WHERE c.oid >= 16384;

-- The fence runs for every role that writes, and the map holds no secrets.
GRANT USAGE ON SCHEMA ashlar_sharding TO PUBLIC;
GRANT SELECT ON ashlar_sharding.shard, ashlar_sharding.bucket, ashlar_sharding.rule,
  ashlar_sharding.exhausted, ashlar_sharding.pending, ashlar_sharding.relation TO PUBLIC;
GRANT SELECT (number) ON ashlar_sharding.change TO PUBLIC;

-- A switch commits on the source first. The target already owns the bucket for a caller that knows
-- of that commit.
CREATE OR REPLACE FUNCTION ashlar_sharding.owns(wanted int, known_version bigint) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  -- A snapshot can be older than a switch. Locking the row then fails with a serialization error.
  IF current_setting('transaction_isolation') <> 'read committed'
      AND current_setting('transaction_read_only') = 'off' THEN
    PERFORM FROM ashlar_sharding.bucket WHERE bucket = wanted FOR SHARE;
  END IF;
  RETURN EXISTS (
    SELECT FROM ashlar_sharding.bucket b, ashlar_sharding.shard s
    WHERE b.bucket = wanted AND (b.owner = s.name
      OR b.incoming AND b.copy = s.name AND s.ready > s.version AND s.ready <= known_version));
END $$;

-- The advisory locks have the class "ashl" in ASCII. The key -1 stands for all moving buckets,
-- and -2 for a pending change whose coordinator is alive.
CREATE OR REPLACE FUNCTION ashlar_sharding.share(bucket int) RETURNS void
LANGUAGE sql AS 'SELECT pg_advisory_xact_lock_shared(1634953324, bucket)';

CREATE OR REPLACE FUNCTION ashlar_sharding.pause(buckets int[]) RETURNS bigint
LANGUAGE sql AS 'SELECT count(pg_advisory_xact_lock(1634953324, b)) FROM unnest(buckets || -1) b';

-- Binds the transaction to a bucket, which cannot move until the transaction ends.
CREATE OR REPLACE FUNCTION ashlar_sharding.hold(wanted int, known_version bigint) RETURNS text
LANGUAGE plpgsql AS $$
BEGIN
  PERFORM ashlar_sharding.share(wanted);
  IF NOT ashlar_sharding.owns(wanted, known_version) THEN
    RETURN 'MOVED';
  END IF;
  PERFORM set_config('ashlar.bucket', wanted::text, true);
  RETURN CASE WHEN pg_is_in_recovery() THEN 'ON_REPLICA' ELSE 'HELD' END;
END $$;

-- Checks each written row. A lock for each bucket would fill the lock table in a bulk load, so
-- these writers share one lock, and take it only while their bucket moves.
CREATE OR REPLACE FUNCTION ashlar_sharding.require_bucket(wanted int) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  IF wanted::text = current_setting('ashlar.bucket', true) THEN
    RETURN;
  END IF;
  PERFORM ashlar_sharding.share(-1) FROM ashlar_sharding.bucket WHERE bucket = wanted AND incoming;
  IF NOT ashlar_sharding.owns(wanted, 9223372036854775807) THEN
    RAISE 'the row''s bucket % belongs to shard %, not to %', wanted,
      (SELECT owner FROM ashlar_sharding.bucket WHERE bucket = wanted),
      (SELECT name FROM ashlar_sharding.shard)
      USING ERRCODE = 'AS001', HINT = 'Bind the row''s own key, or retry if it has just moved.';
  END IF;
END $$;

-- PostgreSQL has no triggers for reads. This function claims to be immutable, so the planner
-- evaluates it whenever it loads a table whose extended statistics call it.
CREATE OR REPLACE FUNCTION ashlar_sharding.reject_if_bound(reason text) RETURNS int
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
  IF current_setting('ashlar.bucket', true) <> '' THEN
    -- Not 0A000, for which HikariCP would close the connection.
    RAISE '%, so use a connection without a shard key', reason USING ERRCODE = '55000';
  END IF;
  RETURN 0;
END $$;

-- The recovery repeats a missed change, which must not reach rows that were written after it.
CREATE OR REPLACE FUNCTION ashlar_sharding.await_change(awaited bigint) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  BEGIN
    PERFORM ashlar_sharding.share(-2);
    RAISE 'releases the lock';
  EXCEPTION WHEN raise_exception THEN NULL;
  END;
  IF (SELECT number FROM ashlar_sharding.change) < awaited THEN
    RAISE serialization_failure USING
      MESSAGE = format('change %s of all shards is not complete on this shard', awaited),
      HINT = 'Retry. If this persists, call ShardedDataSource.recover() as the user who made the change.';
  END IF;
END $$;

-- Runs before each writing statement. Its arguments are a reason for rejection and the table's kind.
CREATE OR REPLACE FUNCTION ashlar_sharding.check_statement() RETURNS trigger
LANGUAGE plpgsql AS $$
BEGIN
  IF TG_ARGV[1] <> 'sharded' OR TG_OP = 'TRUNCATE' THEN
    PERFORM ashlar_sharding.reject_if_bound(TG_ARGV[0]);
  END IF;
  IF current_setting('ashlar.maintenance', true) = 'on' THEN
    RETURN NULL;
  ELSIF TG_ARGV[1] = 'reference' THEN
    RAISE '%, so use the sharded data source', TG_ARGV[0]
      USING ERRCODE = '55000', HINT = 'To repair one copy, first SET LOCAL ashlar.maintenance = on.';
  ELSIF TG_ARGV[1] = 'sharded' THEN
    PERFORM ashlar_sharding.await_change(number) FROM ashlar_sharding.pending
    WHERE number > (SELECT number FROM ashlar_sharding.change);
  END IF;
  RETURN NULL;
END $$;

-- A sum over the rows of reference tables that this transaction has changed.
CREATE OR REPLACE FUNCTION ashlar_sharding.digest() RETURNS text
LANGUAGE sql AS $$ SELECT coalesce(nullif(current_setting('ashlar.digest', true), ''), '0') $$;

CREATE OR REPLACE FUNCTION ashlar_sharding.add_to_digest() RETURNS trigger
LANGUAGE plpgsql SET timezone = 'UTC' AS $$
BEGIN
  PERFORM set_config('ashlar.digest', (ashlar_sharding.digest()::numeric
    + hashtextextended(concat(TG_TABLE_NAME, TG_OP, OLD, NEW), 0))::text, true);
  RETURN NULL;
END $$;

CREATE OR REPLACE FUNCTION ashlar_sharding.require_digest(expected text) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  SET CONSTRAINTS ALL IMMEDIATE;
  IF ashlar_sharding.digest() <> expected THEN
    RAISE 'the changed rows differ from those on the home shard' USING ERRCODE = 'AS003';
  END IF;
END $$;

-- Begins this shard's part of a transaction on all shards, after the previous one has ended here.
CREATE OR REPLACE FUNCTION ashlar_sharding.join_change(next_number bigint) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  UPDATE ashlar_sharding.change SET number = next_number WHERE number = next_number - 1;
  IF NOT FOUND THEN
    RAISE lock_not_available;
  END IF;
EXCEPTION WHEN lock_not_available THEN
  RAISE 'the previous change has not been completed on this shard' USING ERRCODE = 'AS002';
END $$;

-- Returns SQL for the bucket of the value %1$s, or null for an unusable key. Mirrors Rule.bucketSql.
CREATE OR REPLACE FUNCTION ashlar_sharding.bucket_sql(rule ashlar_sharding.rule, key_type regtype)
RETURNS text LANGUAGE sql AS $$
  SELECT CASE
    WHEN key_type::text IN ('smallint', 'integer', 'bigint') THEN CASE rule.strategy
      WHEN 'HASH' THEN 'hashint8(%1$s) & 1023'
      WHEN 'MODULO' THEN replace('mod(mod(%1$s, N) + N, N)::int', 'N', rule.arguments[1]::text)
      ELSE 'width_bucket(%1$s::bigint, ' || quote_literal(rule.arguments) || '::bigint[])' END
    WHEN key_type::text IN ('text', 'character varying') THEN 'hashtext(%1$s) & 1023'
    WHEN key_type::text = 'uuid' THEN 'uuid_hash(%1$s) & 1023' END
$$;

CREATE OR REPLACE FUNCTION ashlar_sharding.install_fence(
  target regclass, kind text, key text, bucket_sql text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  row_check text := 'add_to_digest';
  reason    text := format('%s is a reference table and must change on all shards', target);
  inherits  boolean := (SELECT relispartition FROM pg_class WHERE oid = target);  -- its row trigger
  outdated  text;
BEGIN
  EXECUTE format('LOCK %s IN SHARE ROW EXCLUSIVE MODE', target);
  -- The table may have been unsharded until now, or was created LIKE an unsharded one.
  EXECUTE format('DROP TRIGGER IF EXISTS ashlar_fence_unsharded ON %s', target);
  FOR outdated IN SELECT format('%s.%I', stxnamespace::regnamespace, stxname) FROM pg_statistic_ext
      WHERE stxrelid = target AND pg_get_statisticsobjdef(oid) LIKE '%reject_if_bound%' LOOP
    EXECUTE 'DROP STATISTICS ' || outdated;
  END LOOP;

  IF kind = 'sharded' THEN
    reason := format('TRUNCATE %s must reach all shards', target);
  END IF;
  IF kind = 'sharded' AND NOT inherits THEN
    row_check := 'fence_' || md5(target::text);
    EXECUTE format($f$
      CREATE OR REPLACE FUNCTION ashlar_sharding.%I() RETURNS trigger LANGUAGE plpgsql AS $b$ BEGIN
        IF TG_OP <> 'INSERT' THEN PERFORM ashlar_sharding.require_bucket(%s); END IF;
        IF TG_OP = 'INSERT' OR TG_OP = 'UPDATE' AND NEW.%I IS DISTINCT FROM OLD.%3$I THEN
          PERFORM ashlar_sharding.require_bucket(%s);
        END IF;
        RETURN NULL;
      END $b$ $f$, row_check, format(bucket_sql, 'OLD.' || quote_ident(key)), key,
      format(bucket_sql, 'NEW.' || quote_ident(key)));
  END IF;
  IF kind = 'unsharded' THEN
    reason := format('%s is not sharded and has its rows on the home shard', target);
    EXECUTE format('CREATE STATISTICS ashlar_sharding.%I ON (ashlar_sharding.reject_if_bound(%L)) FROM %s',
      gen_random_uuid(), reason, target);
  ELSIF NOT inherits THEN
    EXECUTE format('CREATE OR REPLACE TRIGGER ashlar_fence AFTER INSERT OR UPDATE OR DELETE ON %s'
      ' FOR EACH ROW EXECUTE FUNCTION ashlar_sharding.%I()', target, row_check);
  END IF;
  EXECUTE format('CREATE OR REPLACE TRIGGER %I'
    ' BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON %s'
    ' EXECUTE FUNCTION ashlar_sharding.check_statement(%L, %L)',
    'ashlar_fence_' || kind, target, reason, kind);
END $$;

-- Fences each table that lacks its fence. Ashlar's own tables, such as the outbox, are per shard.
CREATE OR REPLACE FUNCTION ashlar_sharding.install_fences() RETURNS void
LANGUAGE plpgsql SET lock_timeout = '1s' SET client_min_messages = warning AS $$
DECLARE
  is_home boolean := (SELECT name = shards[1] FROM ashlar_sharding.shard);
  t record;
BEGIN
  FOR t IN
    SELECT c.oid, kind, r.key, bucket_sql
    FROM pg_class c JOIN pg_class root ON root.oid = coalesce(pg_partition_root(c.oid), c.oid)
      LEFT JOIN ashlar_sharding.rule r ON r.name = root.relname
      LEFT JOIN pg_attribute k ON k.attrelid = c.oid AND k.attname = r.key,
      ashlar_sharding.bucket_sql(r, k.atttypid),
      LATERAL (SELECT CASE
        WHEN r.strategy = 'REFERENCE' THEN 'reference'
        WHEN bucket_sql IS NOT NULL THEN 'sharded'
        WHEN r.name IS NULL AND NOT is_home AND NOT starts_with(root.relname, 'ashlar_')
          AND pg_has_role(c.relowner, 'USAGE') THEN 'unsharded' END) classified (kind)
    WHERE c.oid >= 16384 AND c.relkind IN ('r', 'p') AND kind IS NOT NULL
      AND (NOT c.relispartition OR pg_has_role(c.relowner, 'USAGE'))
      AND c.relpersistence <> 't' AND c.relnamespace <> 'ashlar_sharding'::regnamespace
      AND NOT EXISTS (SELECT FROM pg_depend
                      WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
      AND NOT EXISTS (SELECT FROM pg_trigger
                      WHERE tgrelid = c.oid AND tgname = ('ashlar_fence_' || kind)::name)
    ORDER BY c.oid
  LOOP
    PERFORM ashlar_sharding.install_fence(t.oid, t.kind, t.key, t.bucket_sql);
  END LOOP;

  -- A migration can create a sequence and use it before we get to exhaust it.
  IF NOT is_home AND current_setting('ashlar.maintenance', true) = 'on' AND EXISTS (
      SELECT FROM pg_sequence JOIN pg_depend d ON objid = seqrelid AND refclassid = 'pg_namespace'::regclass
      WHERE seqrelid NOT IN (TABLE ashlar_sharding.exhausted) AND CASE WHEN age(d.xmin) <= 0
        AND NOT pg_is_other_temp_schema(refobjid) THEN pg_sequence_last_value(seqrelid) IS NOT NULL END) THEN
    RAISE object_not_in_prerequisite_state USING
      MESSAGE = 'each shard would take the same numbers from the new sequence', HINT = 'Use UUIDs.';
  END IF;
  -- A sequence would repeat the home shard's numbers, so we exhaust it, and do so again after DDL
  -- has given it new numbers.
  FOR t IN
    SELECT seqrelid::regclass AS name, last
    FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid,
      LATERAL (SELECT CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END) bound (last)
    WHERE NOT is_home AND NOT starts_with(c.relname, 'ashlar_')
      AND NOT EXISTS (SELECT FROM pg_depend
                      WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
      AND CASE WHEN c.relpersistence <> 't' AND pg_has_role(c.relowner, 'USAGE') THEN
        seqcycle OR pg_sequence_last_value(seqrelid) IS DISTINCT FROM last END
    ORDER BY c.oid
  LOOP
    EXECUTE format('ALTER SEQUENCE %s NO CYCLE', t.name);
    PERFORM setval(t.name, t.last);
    INSERT INTO ashlar_sharding.exhausted VALUES (t.name) ON CONFLICT DO NOTHING;
  END LOOP;
END $$;
