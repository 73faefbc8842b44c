package io.ashlar.raft.map;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  public static final byte[] GRANT = MapFormat.encode(MapFormat.Command.GRANT, "", 1_000, 0);
  public static final byte[] LIST_ALL = MapFormat.encode(MapFormat.Query.LIST, "", 0, 0);

  private Internals() {}

  public static byte[] encode(Transaction transaction) {
    return transaction.encode();
  }

  /** A lease has the index of its grant, so many guesses hit one that exists. */
  public static byte[] randomCommand(RandomGenerator random) {
    String key = "key" + random.nextInt(4);
    long lease = 1 + random.nextInt(1 << random.nextInt(3, 9));
    MapFormat.Command kind = MapFormat.Command.values()[random.nextInt(7)];
    byte[] value = {(byte) random.nextInt(3)};
    return switch (kind) {
      case TRANSACT ->
          Transaction.when(Condition.valueIs(key, value))
              .then(Operation.delete(key))
              .otherwise(
                  Operation.get(key),
                  new Operation(Operation.Kind.PUT, key, value, random.nextBoolean() ? 0 : lease))
              .encode();
      case GRANT -> MapFormat.encode(kind, "", random.nextInt(60_000), 0);
      default -> MapFormat.encode(kind, key, lease, random.nextInt(3));
    };
  }

  /** Returns commands of all kinds, some of which use the key "large". */
  public static List<byte[]> sampleCommands() {
    Operation read = Operation.get("large");
    List<byte[]> commands = new ArrayList<>();
    for (MapFormat.Command kind : MapFormat.Command.values()) {
      commands.add(MapFormat.encode(kind, "door", 2, 1));
    }
    commands.add(Transaction.when().then(read, read, read).encode());
    commands.add(
        Transaction.when()
            .then(new Operation(Operation.Kind.APPEND, "large", new byte[9], 0))
            .encode());
    commands.add(
        Transaction.when(Condition.isHeld("door", 3))
            .then(Operation.delete("large"))
            .otherwise(new Operation(Operation.Kind.PUT, "key", new byte[1], 2), read)
            .encode());
    return commands;
  }
}
