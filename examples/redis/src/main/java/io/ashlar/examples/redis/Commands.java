package io.ashlar.examples.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The command table. A command's first argument is its name, as in the sources of Redis. */
final class Commands {
  /** The effect of a command on the data. */
  enum Kind {
    READS,
    /** A write that needs little or no memory. It is logged. */
    SHRINKS,
    /**
     * A write that may need more memory. It is logged, and is rejected while the memory is full.
     */
    GROWS
  }

  /** The code of a command. It validates its arguments before it changes data or replies. */
  interface Handler {
    void run(Keyspace keys, byte[][] args, Replies out);
  }

  /** A negative arity is a minimum: -2 means at least two arguments, including the name. */
  record Command(String name, int arity, Kind kind, Handler handler) {}

  private static final int MAX_QUOTED = 128;

  private final Map<String, Command> table = new HashMap<>();

  /** Creates a table with all commands that need only the keyspace. */
  Commands() {
    KeyCommands.addTo(this);
    StringCommands.addTo(this);
    HashCommands.addTo(this);
    SortedSetCommands.addTo(this);
  }

  void add(String name, int arity, Kind kind, Handler handler) {
    table.put(name, new Command(name, arity, kind, handler));
  }

  /** Returns the command, or throws if its name or its number of arguments is wrong. */
  Command find(byte[][] args) {
    Command command = table.get(Text.lowerCase(args[0]));
    if (command == null) {
      StringBuilder quoted = new StringBuilder();
      for (int i = 1; i < args.length && quoted.length() < MAX_QUOTED; i++) {
        quoted.append(quote(args[i], MAX_QUOTED - quoted.length())).append(' ');
      }
      String rest = args.length > 1 ? ", with args beginning with: " + quoted : "";
      throw new RedisError("ERR unknown command " + quote(args[0], MAX_QUOTED) + rest);
    }
    if (command.arity > 0 ? args.length != command.arity : args.length < -command.arity) {
      throw RedisError.arity(command.name);
    }
    return command;
  }

  private static String quote(byte[] bytes, int maxLength) {
    String text = new String(bytes, 0, Math.min(bytes.length, maxLength), ISO_8859_1);
    // Redis prints a C string here, which ends at a zero byte.
    return "'" + text.split("\0", 2)[0] + "'";
  }

  /**
   * Runs an action on each argument from index {@code from} on, and replies with the number of
   * times that it returned true.
   */
  static void count(byte[][] args, int from, Replies out, Predicate<byte[]> action) {
    int count = 0;
    for (int i = from; i < args.length; i++) {
      count += action.test(args[i]) ? 1 : 0;
    }
    out.integer(count);
  }
}
