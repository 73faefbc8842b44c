package io.ashlar.testkit.simulation;

import io.ashlar.testkit.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client of simulated servers that records every operation and its outcome.
 *
 * <p>It sends one request at a time. If a server rejects the request without executing it, for
 * example because it is not the leader, the client retries on the next server. If no response
 * arrives in time, the outcome is recorded as unknown: the operation may still take effect. The
 * client then continues with another server and as a new process of the history, because a process
 * has only one operation at a time.
 *
 * <p>It counts requests and responses as situations ({@link Simulation#reached()}). A sweep in
 * which no client ever got a response fails, because it has shown nothing. An exception from the
 * protocol or from the generator of operations fails the run.
 *
 * <p>Pass a separate instance to {@link Simulation#addNode} for each client node. If the network
 * duplicates a request, it arrives twice: the servers must deduplicate it, as they would in
 * production.
 *
 * @param <I> an input of the object, as in the model that checks the history
 * @param <O> an output of the object
 */
public final class RecordingClient<I, O> implements NodeProgram {
  /** The situations that a {@link Sweep} compares. */
  static final String ASKED = "client asks";

  static final String COMPLETED = "client gets a response";

  private static final Duration RETRY_PAUSE = Duration.ofMillis(10);
  private static final int REQUEST_NUMBERS_PER_INCARNATION = 1 << 20;

  private final HistoryRecorder<I, O> recorder;
  private final List<String> servers;
  private final Protocol<I, O> protocol;
  private final Function<? super RandomGenerator, ? extends I> operations;
  private final Duration timeout;
  private final Latency pause;

  /**
   * The messages between a client and a server.
   *
   * @param <I> an input of the object
   * @param <O> an output of the object
   */
  public interface Protocol<I, O> {
    /**
     * Encodes a request.
     *
     * @param number identifies the request to its client
     * @param input the operation
     * @return the message to a server
     */
    byte[] request(int number, I input);

    /**
     * Decodes a response.
     *
     * @param message a message from a server
     * @return the response
     */
    Response<O> response(byte[] message);
  }

  /**
   * The response of a server.
   *
   * @param number the number of the request
   * @param output the response; null if the server rejected and the operation certainly has no
   *     effect
   * @param <O> an output of the object
   */
  public record Response<O>(int number, @Nullable O output) {}

  private RecordingClient(
      HistoryRecorder<I, O> recorder,
      List<String> servers,
      Protocol<I, O> protocol,
      Function<? super RandomGenerator, ? extends I> operations,
      Duration timeout,
      Latency pause) {
    this.recorder = recorder;
    this.servers = List.copyOf(servers);
    this.protocol = protocol;
    this.operations = operations;
    this.timeout = timeout;
    this.pause = pause;
  }

  /**
   * {@return a client that waits half a second for a response and pauses for 10 ms on average
   * between two operations}
   *
   * @param recorder records the operations; several clients may share it
   * @param servers the names of the servers, at least one
   * @param protocol encodes and decodes the messages
   * @param operations generates the next operation
   * @param <I> an input of the object
   * @param <O> an output of the object
   */
  public static <I, O> RecordingClient<I, O> of(
      HistoryRecorder<I, O> recorder,
      List<String> servers,
      Protocol<I, O> protocol,
      Function<? super RandomGenerator, ? extends I> operations) {
    if (servers.isEmpty()) {
      throw new IllegalArgumentException("servers=[], must have at least one");
    }
    return new RecordingClient<>(
        recorder,
        servers,
        protocol,
        operations,
        Duration.ofMillis(500),
        Latency.exponential(Duration.ZERO, Duration.ofMillis(10)));
  }

  /**
   * {@return a copy of this client with the given operation timeout}
   *
   * @param timeout how long it waits for a response, over all servers that it tries
   */
  public RecordingClient<I, O> withTimeout(Duration timeout) {
    return new RecordingClient<>(recorder, servers, protocol, operations, timeout, pause);
  }

  /**
   * {@return a copy of this client with the given pause between operations}
   *
   * @param pause how long it pauses
   */
  public RecordingClient<I, O> withPause(Latency pause) {
    return new RecordingClient<>(recorder, servers, protocol, operations, timeout, pause);
  }

  @Override
  public void start(SimulatedNode node) {
    Incarnation incarnation = new Incarnation(node);
    node.onMessage((from, message) -> incarnation.onResponse(protocol.response(message)));
    incarnation.pause();
  }

  /** One incarnation of the client's node. */
  private final class Incarnation {
    private final SimulatedNode node;
    private int process = recorder.newProcess();
    private int server;
    private int number;
    private @Nullable I input;
    private HistoryRecorder.@Nullable Call<I, O> call;
    private @Nullable ScheduledFuture<?> pendingTimeout;

    Incarnation(SimulatedNode node) {
      this.node = node;
      this.server = node.random().nextInt(servers.size());
      // A late response to an earlier incarnation must be ignored.
      this.number = (node.incarnations() - 1) * REQUEST_NUMBERS_PER_INCARNATION;
    }

    void pause() {
      long nanos = pause.nanos(node.random());
      var _ = schedule(this::begin, nanos);
    }

    /** Schedules a step whose exception fails the run, because no caller reads its future. */
    private ScheduledFuture<?> schedule(Runnable step, long delayNanos) {
      Runnable reporting =
          () -> {
            try {
              step.run();
            } catch (RuntimeException | Error e) {
              node.simulation().fail(e);
            }
          };
      return node.executor().schedule(reporting, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void begin() {
      I next = operations.apply(node.random());
      number++;
      input = next;
      call = recorder.invoke(process, next);
      node.simulation().reached(ASKED);
      pendingTimeout = schedule(this::giveUp, timeout.toNanos());
      send(number);
    }

    private void send(int request) {
      if (request == number && call != null && input != null) {
        node.send(servers.get(server), protocol.request(request, input));
      }
    }

    void onResponse(Response<O> response) {
      if (call == null || response.number() != number) {
        return;
      }
      O output = response.output();
      if (output == null) {
        nextServer();
        int request = number;
        var _ = schedule(() -> send(request), RETRY_PAUSE.toNanos());
        return;
      }
      call.ok(output);
      node.simulation().reached(COMPLETED);
      conclude();
    }

    private void giveUp() {
      if (call != null) {
        call.unknown();
        process = recorder.newProcess();
        nextServer();
        conclude();
      }
    }

    private void nextServer() {
      server = (server + 1) % servers.size();
    }

    private void conclude() {
      call = null;
      if (pendingTimeout != null) {
        pendingTimeout.cancel(false);
      }
      pause();
    }
  }
}
