package io.ashlar.examples.redis;

import static io.ashlar.examples.redis.Commands.Kind.GROWS;
import static io.ashlar.examples.redis.Commands.Kind.READS;

import org.jspecify.annotations.Nullable;

/** The commands for strings and counters. */
final class StringCommands {
  private StringCommands() {}

  static void addTo(Commands table) {
    table.add("get", 2, READS, (keys, args, out) -> out.bulk(content(keys, args[1])));
    table.add("mget", -2, READS, StringCommands::getAll);
    table.add("strlen", 2, READS, (keys, args, out) -> out.integer(read(keys, args[1]).length()));
    table.add("set", -3, GROWS, StringCommands::set);
    table.add("setex", 4, GROWS, StringCommands::setWithExpiry);
    table.add("setnx", 3, GROWS, StringCommands::setIfAbsent);
    table.add("mset", -3, GROWS, StringCommands::setAll);
    table.add("append", 3, GROWS, StringCommands::append);
    table.add("incr", 2, GROWS, (keys, args, out) -> out.integer(add(keys, args[1], 1)));
    table.add("decr", 2, GROWS, (keys, args, out) -> out.integer(add(keys, args[1], -1)));
    table.add(
        "incrby", 3, GROWS, (keys, args, out) -> out.integer(add(keys, args[1], amountOf(args))));
    table.add("decrby", 3, GROWS, StringCommands::decrement);
  }

  private static DynamicString read(Keyspace keys, byte[] key) {
    DynamicString string = keys.get(key, DynamicString.class);
    return string == null ? new DynamicString(new byte[0]) : string;
  }

  private static byte @Nullable [] content(Keyspace keys, byte[] key) {
    DynamicString string = keys.get(key, DynamicString.class);
    return string == null ? null : string.content();
  }

  private static void replace(Keyspace keys, byte[] key, byte[] content) {
    keys.put(key, new DynamicString(content));
    keys.persist(key);
  }

  private static void getAll(Keyspace keys, byte[][] args, Replies out) {
    out.array(args.length - 1);
    for (int i = 1; i < args.length; i++) {
      out.bulk(keys.get(args[i]) instanceof DynamicString string ? string.content() : null);
    }
  }

  /** {@code SET key value [NX | XX] [GET] [EX n | PX n | EXAT n | PXAT n | KEEPTTL]} */
  private static void set(Keyspace keys, byte[][] args, Replies out) {
    String condition = "";
    String lifetime = "";
    byte[] time = null;
    boolean returnsOld = false;
    for (int i = 3; i < args.length; i++) {
      String option = Text.lowerCase(args[i]);
      switch (option) {
        case "get" -> returnsOld = true;
        case "nx", "xx" -> condition = requireNoOther(condition, option);
        case "keepttl" -> lifetime = requireNoOther(lifetime, option);
        case "ex", "px", "exat", "pxat" -> {
          lifetime = requireNoOther(lifetime, option);
          if (++i == args.length) {
            throw RedisError.syntax();
          }
          time = args[i];
        }
        default -> throw RedisError.syntax();
      }
    }
    long expiry = time == null ? 0 : expiry(keys, args, lifetime, time);
    byte[] old = returnsOld ? content(keys, args[1]) : null;
    // XX forbids a write if the key is absent, and NX if it exists.
    boolean isAllowed = !condition.equals(keys.get(args[1]) == null ? "xx" : "nx");
    if (isAllowed && lifetime.equals("keepttl")) {
      keys.put(args[1], new DynamicString(args[2]));
    } else if (isAllowed) {
      replace(keys, args[1], args[2]);
      if (time != null) {
        keys.expireAt(args[1], expiry);
      }
    }
    if (returnsOld || !isAllowed) {
      out.bulk(old);
    } else {
      out.status("OK");
    }
  }

  private static String requireNoOther(String earlier, String option) {
    if (!earlier.isEmpty() && !earlier.equals(option)) {
      throw RedisError.syntax();
    }
    return option;
  }

  private static long expiry(Keyspace keys, byte[][] args, String option, byte[] argument) {
    long time = Text.toLong(argument);
    if (time <= 0) {
      throw KeyCommands.invalidExpiry(args);
    }
    int millisPerUnit = option.startsWith("ex") ? 1_000 : 1;
    return KeyCommands.toMillis(args, time, millisPerUnit, option.endsWith("at") ? 0 : keys.now);
  }

  private static void setWithExpiry(Keyspace keys, byte[][] args, Replies out) {
    long expiry = expiry(keys, args, "ex", args[2]);
    replace(keys, args[1], args[3]);
    keys.expireAt(args[1], expiry);
    out.status("OK");
  }

  private static void setIfAbsent(Keyspace keys, byte[][] args, Replies out) {
    boolean isAbsent = keys.get(args[1]) == null;
    if (isAbsent) {
      replace(keys, args[1], args[2]);
    }
    out.integer(isAbsent ? 1 : 0);
  }

  private static void setAll(Keyspace keys, byte[][] args, Replies out) {
    if (args.length % 2 == 0) {
      throw RedisError.arity("mset");
    }
    for (int i = 1; i < args.length; i += 2) {
      replace(keys, args[i], args[i + 1]);
    }
    out.status("OK");
  }

  private static void append(Keyspace keys, byte[][] args, Replies out) {
    DynamicString string = read(keys, args[1]);
    if (string.length() + args[2].length > RequestParser.MAX_STRING_BYTES) {
      throw new RedisError("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
    }
    string.append(args[2]);
    keys.put(args[1], string);
    out.integer(string.length());
  }

  private static long amountOf(byte[][] args) {
    return Text.toLong(args[2]);
  }

  private static void decrement(Keyspace keys, byte[][] args, Replies out) {
    if (amountOf(args) == Long.MIN_VALUE) {
      throw new RedisError("ERR decrement would overflow");
    }
    out.integer(add(keys, args[1], -amountOf(args)));
  }

  private static long add(Keyspace keys, byte[] key, long increment) {
    byte[] content = content(keys, key);
    long sum = Text.add(content == null ? 0 : Text.toLong(content), increment);
    keys.put(key, new DynamicString(Text.bytes(sum)));
    return sum;
  }
}
