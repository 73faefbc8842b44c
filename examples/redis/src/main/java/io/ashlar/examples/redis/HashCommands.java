package io.ashlar.examples.redis;

import static io.ashlar.examples.redis.Commands.Kind.GROWS;
import static io.ashlar.examples.redis.Commands.Kind.READS;
import static io.ashlar.examples.redis.Commands.Kind.SHRINKS;

import java.util.Objects;

/** The commands for hashes. An absent key is an empty hash. */
final class HashCommands {
  private HashCommands() {}

  static void addTo(Commands table) {
    table.add("hget", 3, READS, (keys, args, out) -> out.bulk(read(keys, args).get(args[2])));
    table.add("hmget", -3, READS, HashCommands::getSome);
    table.add("hgetall", 2, READS, HashCommands::getAll);
    table.add("hlen", 2, READS, (keys, args, out) -> out.integer(read(keys, args).size()));
    table.add("hexists", 3, READS, HashCommands::exists);
    table.add("hset", -4, GROWS, HashCommands::set);
    table.add("hincrby", 4, GROWS, HashCommands::increment);
    table.add("hdel", -3, SHRINKS, HashCommands::delete);
  }

  private static Hash read(Keyspace keys, byte[][] args) {
    return Objects.requireNonNullElseGet(keys.get(args[1], Hash.class), Hash::new);
  }

  private static void getSome(Keyspace keys, byte[][] args, Replies out) {
    Hash hash = read(keys, args);
    out.array(args.length - 2);
    for (int i = 2; i < args.length; i++) {
      out.bulk(hash.get(args[i]));
    }
  }

  private static void getAll(Keyspace keys, byte[][] args, Replies out) {
    Hash hash = read(keys, args);
    out.map(hash.size());
    hash.forEach((field, value) -> {
      out.bulk(field);
      out.bulk(value);
    });
  }

  private static void exists(Keyspace keys, byte[][] args, Replies out) {
    out.integer(read(keys, args).get(args[2]) == null ? 0 : 1);
  }

  private static void set(Keyspace keys, byte[][] args, Replies out) {
    if (args.length % 2 == 1) {
      throw RedisError.arity("hset");
    }
    Hash hash = read(keys, args);
    int added = 0;
    for (int i = 2; i < args.length; i += 2) {
      added += hash.put(args[i], args[i + 1]) ? 1 : 0;
    }
    keys.put(args[1], hash);
    out.integer(added);
  }

  private static void increment(Keyspace keys, byte[][] args, Replies out) {
    long increment = Text.toLong(args[3]);
    Hash hash = read(keys, args);
    byte[] old = hash.get(args[2]);
    long value = old == null ? 0 : Text.toLong(old, "ERR hash value is not an integer");
    long sum = Text.add(value, increment);
    hash.put(args[2], Text.bytes(sum));
    keys.put(args[1], hash);
    out.integer(sum);
  }

  private static void delete(Keyspace keys, byte[][] args, Replies out) {
    Hash hash = read(keys, args);
    Commands.count(args, 2, out, hash::remove);
    keys.put(args[1], hash);
  }
}
