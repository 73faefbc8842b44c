package io.ashlar.examples.redis;

import static io.ashlar.examples.redis.Commands.Kind.GROWS;
import static io.ashlar.examples.redis.Commands.Kind.READS;
import static io.ashlar.examples.redis.Commands.Kind.SHRINKS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The commands for sorted sets. A range of scores is first converted to a range of ranks. */
final class SortedSetCommands {
  private static final Set<String> ADD_OPTIONS = Set.of("nx", "xx", "gt", "lt", "ch");

  private SortedSetCommands() {}

  static void addTo(Commands table) {
    table.add("zadd", -4, GROWS, SortedSetCommands::add);
    table.add("zincrby", 4, GROWS, SortedSetCommands::increment);
    table.add("zrem", -3, SHRINKS, SortedSetCommands::remove);
    table.add("zcard", 2, READS, (keys, args, out) -> out.integer(read(keys, args).size()));
    table.add("zscore", 3, READS, SortedSetCommands::score);
    table.add("zrank", 3, READS, SortedSetCommands::rank);
    table.add("zrevrank", 3, READS, SortedSetCommands::rank);
    table.add("zrange", -4, READS, SortedSetCommands::rangeByRank);
    table.add("zrevrange", -4, READS, SortedSetCommands::rangeByRank);
    table.add("zrangebyscore", -4, READS, SortedSetCommands::rangeByScore);
    table.add("zcount", 4, READS, SortedSetCommands::count);
  }

  private static SortedSet read(Keyspace keys, byte[][] args) {
    return Objects.requireNonNullElseGet(keys.get(args[1], SortedSet.class), SortedSet::new);
  }

  private static boolean isReversed(byte[][] args) {
    return Text.lowerCase(args[0]).startsWith("zrev");
  }

  private static double toScore(byte[] argument) {
    return Text.toDouble(Text.of(argument), "ERR value is not a valid float");
  }

  /** {@code ZADD key [NX | XX] [GT | LT] [CH] score member [score member]...} */
  private static void add(Keyspace keys, byte[][] args, Replies out) {
    Set<String> options = new HashSet<>();
    int first = 2;
    while (first < args.length && ADD_OPTIONS.contains(Text.lowerCase(args[first]))) {
      options.add(Text.lowerCase(args[first++]));
    }
    if (first == args.length || (args.length - first) % 2 == 1) {
      throw RedisError.syntax();
    } else if (options.contains("nx") && options.contains("xx")) {
      throw new RedisError("ERR XX and NX options at the same time are not compatible");
    } else if (Stream.of("nx", "gt", "lt").filter(options::contains).count() > 1) {
      throw new RedisError("ERR GT, LT, and/or NX options at the same time are not compatible");
    }
    double[] scores = new double[(args.length - first) / 2];
    for (int i = 0; i < scores.length; i++) {
      scores[i] = toScore(args[first + 2 * i]);
    }
    SortedSet set = read(keys, args);
    int count = 0;
    for (int i = 0; i < scores.length; i++) {
      byte[] member = args[first + 2 * i + 1];
      Double old = set.score(member);
      boolean isAllowed =
          old == null
              ? !options.contains("xx")
              : scores[i] != old
                  && !options.contains("nx")
                  && !options.contains(scores[i] > old ? "lt" : "gt");
      if (isAllowed) {
        set.put(member, scores[i]);
        count += old == null || options.contains("ch") ? 1 : 0;
      }
    }
    keys.put(args[1], set);
    out.integer(count);
  }

  private static void increment(Keyspace keys, byte[][] args, Replies out) {
    double increment = toScore(args[2]);
    SortedSet set = read(keys, args);
    double score = increment + Objects.requireNonNullElse(set.score(args[3]), 0.0);
    if (Double.isNaN(score)) {
      throw new RedisError("ERR resulting score is not a number (NaN)");
    }
    set.put(args[3], score);
    keys.put(args[1], set);
    out.score(Text.bytes(score));
  }

  private static void remove(Keyspace keys, byte[][] args, Replies out) {
    SortedSet set = read(keys, args);
    Commands.count(args, 2, out, set::remove);
    keys.put(args[1], set);
  }

  private static void score(Keyspace keys, byte[][] args, Replies out) {
    Double score = read(keys, args).score(args[2]);
    out.score(score == null ? null : Text.bytes(score));
  }

  private static void rank(Keyspace keys, byte[][] args, Replies out) {
    SortedSet set = read(keys, args);
    Double score = set.score(args[2]);
    if (score == null) {
      out.bulk(null);
    } else {
      int rank = set.count(SkipList.before(args[2], score));
      out.integer(isReversed(args) ? set.size() - 1 - rank : rank);
    }
  }

  private static void rangeByRank(Keyspace keys, byte[][] args, Replies out) {
    for (int i = 4; i < args.length; i++) {
      if (!Text.lowerCase(args[i]).equals("withscores")) {
        throw RedisError.syntax();
      }
    }
    long start = Text.toLong(args[2]);
    long stop = Text.toLong(args[3]);
    SortedSet set = read(keys, args);
    int size = set.size();
    long from = start < 0 ? Math.max(0, size + start) : Math.min(start, size);
    long to = Math.max(from, (stop < 0 ? size + stop : Math.min(stop, size - 1)) + 1);
    List<byte[][]> range =
        isReversed(args) ? range(set, size - to, size - from) : range(set, from, to);
    if (isReversed(args)) {
      Collections.reverse(range);
    }
    reply(range, args.length > 4 ? 2 : 1, out);
  }

  /** {@code ZRANGEBYSCORE key min max [WITHSCORES] [LIMIT offset count]} */
  private static void rangeByScore(Keyspace keys, byte[][] args, Replies out) {
    int width = 1;
    long offset = 0;
    long limit = -1;
    for (int i = 4; i < args.length; i++) {
      String option = Text.lowerCase(args[i]);
      if (option.equals("withscores")) {
        width = 2;
      } else if (option.equals("limit") && i + 2 < args.length) {
        offset = Text.toLong(args[++i]);
        limit = Text.toLong(args[++i]);
      } else {
        throw RedisError.syntax();
      }
    }
    SkipList.Prefix below = below(args[2]);
    SkipList.Prefix upTo = upTo(args[3]);
    SortedSet set = read(keys, args);
    long from = set.count(below) + (offset < 0 ? set.size() : Math.min(offset, set.size()));
    long length = Math.min(set.count(upTo) - from, limit < 0 ? set.size() : limit);
    reply(range(set, from, from + length), width, out);
  }

  private static void count(Keyspace keys, byte[][] args, Replies out) {
    SkipList.Prefix below = below(args[2]);
    SkipList.Prefix upTo = upTo(args[3]);
    SortedSet set = read(keys, args);
    out.integer(Math.max(0, set.count(upTo) - set.count(below)));
  }

  /** Returns the members that a minimum excludes. A bound such as {@code (5} is exclusive. */
  private static SkipList.Prefix below(byte[] minimum) {
    double bound = toBound(minimum);
    return minimum[0] == '(' ? (member, score) -> score <= bound : (member, score) -> score < bound;
  }

  private static SkipList.Prefix upTo(byte[] maximum) {
    double bound = toBound(maximum);
    return maximum[0] == '(' ? (member, score) -> score < bound : (member, score) -> score <= bound;
  }

  private static double toBound(byte[] argument) {
    String text = Text.of(argument);
    return Text.toDouble(
        text.substring(text.startsWith("(") ? 1 : 0), "ERR min or max is not a float");
  }

  private static List<byte[][]> range(SortedSet set, long from, long to) {
    List<byte[][]> pairs = new ArrayList<>();
    if (from < to) {
      set.forEach(
          (int) from,
          (int) to,
          (member, score) -> pairs.add(new byte[][] {member, Text.bytes(score)}));
    }
    return pairs;
  }

  /** Replies with the members, and with their scores if the width is 2. */
  private static void reply(List<byte[][]> pairs, int width, Replies out) {
    boolean isNested = width == 2 && out.protocol() == 3;
    out.array(isNested ? pairs.size() : width * pairs.size());
    for (byte[][] pair : pairs) {
      if (isNested) {
        out.array(2);
      }
      out.bulk(pair[0]);
      if (width == 2) {
        out.score(pair[1]);
      }
    }
  }
}
