package io.ashlar.examples.redis;

import static io.ashlar.examples.redis.Commands.Kind.READS;
import static io.ashlar.examples.redis.Commands.Kind.SHRINKS;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The commands for connections, and for keys of any type. */
final class KeyCommands {
  private KeyCommands() {}

  static void addTo(Commands table) {
    table.add("hello", -1, READS, KeyCommands::hello);
    table.add("ping", -1, READS, KeyCommands::ping);
    table.add("echo", 2, READS, (keys, args, out) -> out.bulk(args[1]));
    table.add("select", 2, READS, KeyCommands::select);
    table.add("dbsize", 1, READS, (keys, args, out) -> out.integer(keys.size()));
    table.add("flushall", -1, SHRINKS, KeyCommands::flush);
    table.add("flushdb", -1, SHRINKS, KeyCommands::flush);
    table.add("keys", 2, READS, KeyCommands::keys);
    table.add("type", 2, READS, KeyCommands::type);
    table.add("object", 3, READS, KeyCommands::encoding);
    table.add("exists", -2, READS, KeyCommands::exists);
    table.add("del", -2, SHRINKS, KeyCommands::delete);
    table.add("expire", 3, SHRINKS, (keys, args, out) -> expire(keys, args, out, 1_000, keys.now));
    table.add("pexpire", 3, SHRINKS, (keys, args, out) -> expire(keys, args, out, 1, keys.now));
    table.add("expireat", 3, SHRINKS, (keys, args, out) -> expire(keys, args, out, 1_000, 0));
    table.add("pexpireat", 3, SHRINKS, (keys, args, out) -> expire(keys, args, out, 1, 0));
    table.add("ttl", 2, READS, (keys, args, out) -> out.integer(ttl(keys, args[1], 1_000)));
    table.add("pttl", 2, READS, (keys, args, out) -> out.integer(ttl(keys, args[1], 1)));
    table.add("persist", 2, SHRINKS, KeyCommands::persist);
  }

  /**
   * {@code HELLO [2 | 3 [SETNAME name]]}. Clients choose their commands by the version in the
   * reply.
   */
  private static void hello(Keyspace keys, byte[][] args, Replies out) {
    long version = args.length == 1 ? out.protocol() : Text.toLong(args[1]);
    if (version != 2 && version != 3) {
      throw new RedisError("NOPROTO unsupported protocol version");
    } else if (args.length > 2
        && !(args.length == 4 && Text.lowerCase(args[2]).equals("setname"))) {
      throw new RedisError("ERR the only option here is SETNAME; this server has no passwords");
    }
    out.setProtocol((int) version);
    out.map(7);
    Stream.of("server", "redis", "version", "6.0.0", "mode", "standalone", "role", "master")
        .forEach(word -> out.bulk(Text.bytes(word)));
    out.bulk(Text.bytes("proto"));
    out.integer(version);
    out.bulk(Text.bytes("id"));
    out.integer(1);
    out.bulk(Text.bytes("modules"));
    out.array(0);
  }

  private static void ping(Keyspace keys, byte[][] args, Replies out) {
    switch (args.length) {
      case 1 -> out.status("PONG");
      case 2 -> out.bulk(args[1]);
      default -> throw RedisError.arity("ping");
    }
  }

  private static void select(Keyspace keys, byte[][] args, Replies out) {
    if (Text.toLong(args[1]) != 0) {
      throw new RedisError("ERR DB index is out of range");
    }
    out.status("OK");
  }

  private static void flush(Keyspace keys, byte[][] args, Replies out) {
    if (args.length > 2 || (args.length == 2 && !Text.lowerCase(args[1]).matches("a?sync"))) {
      throw RedisError.syntax();
    }
    keys.clear();
    out.status("OK");
  }

  private static void keys(Keyspace keys, byte[][] args, Replies out) {
    String pattern = Text.of(args[1]);
    if (!pattern.matches("[^*?\\[\\\\]*\\*?")) {
      throw new RedisError("ERR the only patterns here are a key, and a prefix followed by *");
    }
    String prefix = pattern.replace("*", "");
    List<byte[]> found = new ArrayList<>();
    keys.forEach((key, value) -> {
      if (pattern.endsWith("*") ? Text.of(key).startsWith(prefix) : Arrays.equals(key, args[1])) {
        found.add(key);
      }
    });
    out.array(found.size());
    found.forEach(out::bulk);
  }

  private static void type(Keyspace keys, byte[][] args, Replies out) {
    Value value = keys.get(args[1]);
    out.status(value == null ? "none" : value.type());
  }

  private static void encoding(Keyspace keys, byte[][] args, Replies out) {
    if (!Text.lowerCase(args[1]).equals("encoding")) {
      throw new RedisError("ERR unknown subcommand. Try OBJECT ENCODING.");
    }
    Value value = keys.get(args[2]);
    out.bulk(value == null ? null : Text.bytes(value.encoding()));
  }

  private static void exists(Keyspace keys, byte[][] args, Replies out) {
    Commands.count(args, 1, out, key -> keys.get(key) != null);
  }

  private static void delete(Keyspace keys, byte[][] args, Replies out) {
    Commands.count(
        args,
        1,
        out,
        key -> {
          boolean exists = keys.get(key) != null;
          keys.remove(key);
          return exists;
        });
  }

  private static void expire(
      Keyspace keys, byte[][] args, Replies out, int millisPerUnit, long origin) {
    long expiry = toMillis(args, Text.toLong(args[2]), millisPerUnit, origin);
    boolean exists = keys.get(args[1]) != null;
    if (exists) {
      keys.expireAt(args[1], expiry);
    }
    out.integer(exists ? 1 : 0);
  }

  /**
   * Converts a time to epoch milliseconds. The time counts units of {@code millisPerUnit} since the
   * origin, which is 0 for an absolute time and the current time for a relative one.
   */
  static long toMillis(byte[][] args, long time, int millisPerUnit, long origin) {
    try {
      return Math.addExact(Math.multiplyExact(time, millisPerUnit), origin);
    } catch (ArithmeticException e) {
      throw invalidExpiry(args);
    }
  }

  static RedisError invalidExpiry(byte[][] args) {
    return new RedisError("ERR invalid expire time in '" + Text.lowerCase(args[0]) + "' command");
  }

  /** Returns the rounded time to live. As in Redis, -2 means no key, and -1 means no expiry. */
  private static long ttl(Keyspace keys, byte[] key, int millisPerUnit) {
    if (keys.get(key) == null) {
      return -2;
    }
    Long expiry = keys.expiry(key);
    return expiry == null ? -1 : (expiry - keys.now + millisPerUnit / 2) / millisPerUnit;
  }

  private static void persist(Keyspace keys, byte[][] args, Replies out) {
    out.integer(keys.get(args[1]) != null && keys.persist(args[1]) ? 1 : 0);
  }
}
