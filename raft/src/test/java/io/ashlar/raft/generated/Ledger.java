package io.ashlar.raft.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.DurableStateMachine;
import io.ashlar.raft.Internals;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.QueryTypes;
import io.ashlar.raft.QueryableStateMachine;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.TimedStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The one history of a group. State machines report each command when they apply it, and callers
 * each outcome, so a violation is noticed in the moment in which it happens. Thread-safe.
 */
final class Ledger {
  static final CommandTypes<String, String> TYPES = CommandTypes.of(String.class, String.class);
  static final QueryTypes<Boolean, String> QUERIES = QueryTypes.of(Boolean.class, String.class);

  /** The version of a command that the state machine cannot decode. */
  static final int MALFORMED = 0;

  private static final int SMALL_SNAPSHOT_BYTES = 2_000;
  private static final int LARGE_SNAPSHOT_BYTES = 600_000;

  enum Kind {
    PLAIN,
    TYPED,
    TIMED,
    DURABLE,
    DURABLE_AND_TIMED
  }

  /** A command, or a step of the time, which has a negative number. */
  private record Line(long index, long command) {}

  /** The state of a member: how many lines it has applied, and the index of the last one. */
  record State(int lines, long index) {
    static final State EMPTY = new State(0, 0);
  }

  /** A command that a caller has sent. */
  static final class Command {
    final long number;
    final String text;

    /** The sender, if it promises an order. */
    private final @Nullable Object client;

    private int line = -1;
    private boolean hasNoEffect;

    private Command(long number, String text, @Nullable Object client) {
      this.number = number;
      this.text = text;
      this.client = client;
    }
  }

  private final Kind kind;
  private volatile int snapshotBytes = SMALL_SNAPSHOT_BYTES;
  private final List<Line> lines = new ArrayList<>();
  private final List<Command> commands = new ArrayList<>();
  private final Map<Object, Long> lastOfClient = new HashMap<>();
  private volatile @Nullable AssertionError violation;

  Ledger(Kind kind) {
    this.kind = kind;
  }

  /** Sets whether further snapshots need more than one piece of a backup. */
  void setLargeSnapshots(boolean isLarge) {
    snapshotBytes = isLarge ? LARGE_SNAPSHOT_BYTES : SMALL_SNAPSHOT_BYTES;
  }

  /** Records a violation. A member would swallow an exception. */
  void require(boolean holds, String format, Object... values) {
    if (!holds && violation == null) {
      violation = new AssertionError(format.formatted(values));
    }
  }

  /** Throws the first violation, if there was one. */
  boolean check() {
    AssertionError first = violation;
    if (first != null) {
      throw first;
    }
    return true;
  }

  synchronized int size() {
    return lines.size();
  }

  /** Returns the number of lines up to an index. */
  synchronized int sizeAt(long index) {
    return (int) lines.stream().filter(line -> line.index <= index).count();
  }

  /** Forgets what a restored backup does not contain. */
  synchronized void truncate(int size) {
    lines.subList(size, lines.size()).clear();
  }

  synchronized Command command(@Nullable Object client, int version, int padding) {
    long number = commands.size();
    commands.add(new Command(number, number + " " + version + " " + "x".repeat(padding), client));
    return commands.get(commands.size() - 1);
  }

  byte[] encode(String text) {
    return kind == Kind.TYPED ? TYPES.encodeCommand(text) : text.getBytes(UTF_8);
  }

  String decode(byte[] result) {
    return kind == Kind.TYPED ? Internals.decodeResult(TYPES, result) : new String(result, UTF_8);
  }

  synchronized boolean isApplied(Command command) {
    return command.line >= 0;
  }

  synchronized void succeeded(Command command, String result) {
    require(
        command.line >= 0 && result.equals(command.number + " at " + command.line),
        "command %d, applied at %d, has the result '%s'",
        command.number,
        command.line,
        result);
  }

  synchronized void hadNoEffect(Command command, Object outcome) {
    command.hasNoEffect = true;
    require(command.line < 0, "command %d was applied, despite %s", command.number, outcome);
  }

  synchronized void proposed(Command command, ProposalResult outcome) {
    if (outcome instanceof ProposalResult.Committed committed) {
      succeeded(command, decode(committed.result()));
      require(
          command.line >= 0 && lines.get(command.line).index == committed.index(),
          "command %d is not entry %d",
          command.number,
          committed.index());
    }
    if (!outcome.maybeExecuted()) {
      hadNoEffect(command, outcome);
    }
  }

  /** Records the failure of a call, and returns its cause. */
  Throwable failed(Command command, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    require(
        cause instanceof RaftException
            || cause instanceof IllegalArgumentException
            || cause instanceof IllegalStateException,
        "command %d has failed with %s",
        command.number,
        cause);
    if (!(cause instanceof RaftException known && known.maybeExecuted())) {
      hadNoEffect(command, cause);
    }
    return cause;
  }

  /** Checks a read that began when the history had a given size. */
  void read(int before, int seen) {
    require(seen >= before, "a read sees %d lines, but %d were applied before it", seen, before);
  }

  private synchronized void append(int position, Line line) {
    if (position < lines.size()) {
      Line known = lines.get(position);
      require(known.equals(line), "line %d is %s, but also %s", position, known, line);
      return;
    }
    require(
        position == lines.size() && (position == 0 || lines.get(position - 1).index < line.index),
        "%s does not follow line %d",
        line,
        lines.size() - 1);
    lines.add(line);
    if (line.command >= 0) {
      Command command = commands.get((int) line.command);
      require(command.line < 0, "command %d is applied twice", line.command);
      require(!command.hasNoEffect, "command %d is applied after it has failed", line.command);
      command.line = position;
      Long last = command.client == null ? null : lastOfClient.put(command.client, line.command);
      require(last == null || last < line.command, "command %d follows %s", line.command, last);
    }
  }

  /** Returns a state machine. Only a durable one begins with the stored state. */
  Machine machine(int version, State stored) {
    Machine machine =
        switch (kind) {
          case PLAIN, TYPED -> new Machine();
          case TIMED -> new Timed();
          case DURABLE -> new Durable();
          case DURABLE_AND_TIMED -> new DurableAndTimed();
        };
    machine.version = version;
    machine.state = machine instanceof DurableStateMachine ? stored : State.EMPTY;
    return machine;
  }

  /** Returns the state in a snapshot, after checking all its files. */
  State read(Path folder) throws IOException {
    String[] fields = Files.readString(folder.resolve("state")).split(" ");
    State state = new State(Integer.parseInt(fields[0]), Long.parseLong(fields[1]));
    require(
        Files.readString(folder.resolve("more/padding"))
            .equals(padding(state, Integer.parseInt(fields[2]))),
        "the snapshot of %s has a wrong file",
        state);
    return state;
  }

  private static String padding(State state, int bytes) {
    return "%07d,".formatted(state.lines).repeat(bytes / 8);
  }

  class Machine implements StateMachine {
    volatile State state = State.EMPTY;
    volatile boolean throwsNext;
    volatile boolean failsSnapshots;
    private int version;

    /** Returns what a member runs. */
    StateMachine forMember() {
      return kind == Kind.TYPED ? new Typed(this) : this;
    }

    void advance(long index, long command) {
      append(state.lines, new Line(index, command));
      state = new State(state.lines + 1, index);
    }

    String execute(long index, String text) {
      if (throwsNext) {
        throwsNext = false;
        throw new IllegalStateException("the state machine has a fault");
      }
      long number = Long.parseLong(text.substring(0, text.indexOf(' ')));
      int needed = versionOf(text);
      require(needed <= version, "version %d applies a command of version %d", version, needed);
      advance(index, number);
      return number + " at " + (state.lines - 1);
    }

    int versionOf(String text) {
      int needed = text.charAt(text.indexOf(' ') + 1) - '0';
      if (needed == MALFORMED) {
        throw new IllegalArgumentException("the command is malformed");
      }
      return needed;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      return execute(index, new String(command, UTF_8)).getBytes(UTF_8);
    }

    @Override
    public byte[] query(byte[] query) {
      return Integer.toString(state.lines).getBytes(UTF_8);
    }

    @Override
    public int version() {
      return version;
    }

    @Override
    public int versionOf(byte[] command) {
      return versionOf(new String(command, UTF_8));
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      State copy = state;
      int bytes = snapshotBytes;
      return () -> {
        Files.writeString(folder.resolve("state"), copy.lines + " " + copy.index + " " + bytes);
        if (failsSnapshots) {
          throw new IOException("the snapshot has a fault");
        }
        Files.createDirectory(folder.resolve("more"));
        Files.writeString(folder.resolve("more/padding"), padding(copy, bytes));
      };
    }

    @Override
    public void restore(Path folder) throws IOException {
      state = read(folder);
    }

    public long appliedIndex() {
      return state.index;
    }

    public void clear() {
      state = State.EMPTY;
    }
  }

  private class Timed extends Machine implements TimedStateMachine {
    @Override
    public boolean hasTimers() {
      return state.lines() / 16 % 4 != 0;
    }

    @Override
    public void elapse(long index, long millis) {
      require(
          hasTimers() && millis >= 0 && millis <= MAX_STEP_MILLIS, "the time jumps %d ms", millis);
      advance(index, -1 - millis);
    }
  }

  private final class Durable extends Machine implements DurableStateMachine {}

  private final class DurableAndTimed extends Timed implements DurableStateMachine {}

  private static final class Typed extends QueryableStateMachine<String, String, Boolean, String> {
    private final Machine machine;

    Typed(Machine machine) {
      super(TYPES, QUERIES);
      this.machine = machine;
    }

    @Override
    protected String execute(long index, String command) {
      return machine.execute(index, command);
    }

    @Override
    protected String read(Boolean query) {
      return Integer.toString(machine.state.lines());
    }

    @Override
    protected int requiredVersion(String command) {
      return machine.versionOf(command);
    }

    @Override
    public int version() {
      return machine.version();
    }

    @Override
    protected Snapshotter snapshotter() {
      return machine;
    }
  }
}
