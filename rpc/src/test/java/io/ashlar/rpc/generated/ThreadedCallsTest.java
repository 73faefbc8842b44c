package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.Internals;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.Resources;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Draws what the simulations cannot, because they have only one thread: blocking calls, interrupts,
 * and handlers that return after their caller has left. The calls run concurrently over TCP.
 */
@Tag("long")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("generated")
class ThreadedCallsTest {
  private static final int CALLS = 900;
  private static final int THREADS = 12;

  interface Service {
    byte[] echo(int id, byte[] bytes);

    CloseableIterator<Integer> download(int id);

    int upload(int id, CloseableIterator<Integer> numbers);

    CloseableIterator<Integer> chat(int id, CloseableIterator<Integer> numbers);
  }

  private enum Style {
    UNARY,
    DOWNLOAD,
    UPLOAD,
    CHAT
  }

  private enum Trouble {
    NONE,
    FORGED,
    HANDLER_FAILS,
    /** In this and the next case, the handler goes on only after its caller has left. */
    TIMEOUT,
    INTERRUPT_IN_THE_HANDLER,
    INTERRUPT_AT_ANY_TIME
  }

  /** One call: what is drawn for it, and what has happened. */
  private static final class Script {
    final Style style;
    final Trouble trouble;
    final byte[] bytes;
    final int messages;
    final int timeoutMillis;
    final AtomicInteger executions = new AtomicInteger();
    final AtomicInteger openSources = new AtomicInteger();
    volatile Thread caller;
    volatile boolean maybeExecuted = true;

    Script(SeededRandom random) {
      style = Style.values()[Math.max(0, random.nextInt(6) - 2)];
      trouble = Trouble.values()[random.nextInt(Trouble.values().length)];
      bytes = new byte[random.nextInt(3) == 0 ? 1 + random.nextInt(400_000) : 8];
      bytes[bytes.length / 2] = (byte) random.nextInt();
      messages = random.nextInt(1 << random.nextInt(12));
      timeoutMillis = trouble == Trouble.TIMEOUT ? 1 + random.nextInt(20) : 3_600_000;
    }

    /** Does nothing once the call has ended, so that no later call of the thread is hit. */
    synchronized void interrupt() {
      if (caller != null) {
        caller.interrupt();
      }
    }

    synchronized void end() {
      caller = null;
      Thread.interrupted();
    }

    CloseableIterator<Integer> source() {
      openSources.incrementAndGet();
      CloseableIterator<Integer> numbers =
          CloseableIterator.of(IntStream.range(0, messages).boxed());
      return new CloseableIterator<>() {
        @Override
        public boolean hasNext() {
          return numbers.hasNext();
        }

        @Override
        public Integer next() {
          return numbers.next();
        }

        @Override
        public void close() {
          openSources.decrementAndGet();
        }
      };
    }
  }

  @RegisterExtension final Resources resources = new Resources();
  private final List<Script> scripts = new ArrayList<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final Set<String> seen = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @Seeds(3)
  void guaranteesHoldWithRealThreads(SeededRandom random) throws Exception {
    Stream.generate(() -> new Script(random)).limit(CALLS).forEach(scripts::add);
    RpcServer server =
        resources.closing(
            RpcServer.builder()
                .maxCalls(random.nextBoolean() ? 1_000 : 2 * THREADS)
                .authenticator(call -> call.metadata().get("forged") == null ? () -> "ada" : null)
                .service(Service.class, new Handler())
                .build());
    Service service = resources.closing(Resources.clientOf(server).build()).service(Service.class);
    AtomicInteger next = new AtomicInteger();
    Runnable caller =
        () ->
            IntStream.generate(next::getAndIncrement)
                .takeWhile(id -> id < CALLS)
                .forEach(id -> run(service, id));

    try {
      for (Future<?> running :
          Stream.generate(() -> threads.submit(caller)).limit(THREADS).toList()) {
        running.get();
      }
    } finally {
      threads.shutdown();
    }

    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> {
          assertThat(Internals.engine(server).handlers().budget().usedBytes()).isZero();
          assertThat(scripts)
              .allMatch(script -> script.openSources.get() == 0, "sources are closed once");
        });
    assertThat(violations).isEmpty();
    for (Script script : scripts) {
      assertThat(script.executions.get())
          .as("executions of %s with %s", script.style, script.trouble)
          .isLessThanOrEqualTo(script.maybeExecuted && script.trouble != Trouble.FORGED ? 1 : 0);
    }
    assertThat(seen).hasSize(Style.values().length * Trouble.values().length);
  }

  private void run(Service service, int id) {
    Script script = scripts.get(id);
    seen.add(script.style + " " + script.trouble);
    script.caller = Thread.currentThread();
    if (script.trouble == Trouble.INTERRUPT_AT_ANY_TIME) {
      threads.execute(script::interrupt);
    }
    Metadata metadata =
        script.trouble == Trouble.FORGED
            ? Metadata.empty().with("forged", "yes")
            : Metadata.empty();
    try {
      boolean isRight =
          Deadline.after(Duration.ofMillis(script.timeoutMillis))
              .call(() -> metadata.call(() -> call(service, id, script)));
      boolean maySucceed =
          script.trouble == Trouble.NONE || script.trouble == Trouble.INTERRUPT_AT_ANY_TIME;
      if (!isRight || !maySucceed || script.executions.get() != 1) {
        violations.add(script.style + " with " + script.trouble + " has a wrong result");
      }
    } catch (RpcException e) {
      script.maybeExecuted = e.maybeExecuted();
      // The handlers of calls that were abandoned may still hold the slots of the connection.
      if (script.trouble == Trouble.NONE && e.code() != StatusCode.RESOURCE_EXHAUSTED) {
        violations.add(script.style + " has failed without a reason: " + e);
      }
    } catch (DeadlineExceededException | CallAbandonedException | CancellationException e) {
      script.maybeExecuted = true;
    } finally {
      script.end();
    }
  }

  private boolean call(Service service, int id, Script script) {
    return switch (script.style) {
      case UNARY -> Arrays.equals(service.echo(id, script.bytes), script.bytes);
      case DOWNLOAD -> consume(service.download(id), script) == script.messages;
      case UPLOAD -> service.upload(id, script.source()) == script.messages;
      case CHAT -> consume(service.chat(id, script.source()), script) == script.messages;
    };
  }

  private int consume(CloseableIterator<Integer> numbers, Script script) {
    int count = 0;
    try (numbers) {
      while (numbers.hasNext()) {
        if (numbers.next() != count++) {
          violations.add(script.style + " is out of order");
        }
      }
    }
    if (count != script.messages) {
      violations.add(
          script.style + " with " + script.trouble + " has ended early without an error");
    }
    return count;
  }

  private final class Handler implements Service {
    private Script begin(int id) {
      Script script = scripts.get(id);
      script.executions.incrementAndGet();
      if (script.trouble == Trouble.HANDLER_FAILS) {
        throw new RpcException(StatusCode.UNAVAILABLE, "the handler has begun, and then failed");
      } else if (script.trouble == Trouble.INTERRUPT_IN_THE_HANDLER) {
        script.interrupt();
      }
      if (script.trouble == Trouble.TIMEOUT || script.trouble == Trouble.INTERRUPT_IN_THE_HANDLER) {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        RpcServer.currentCall().onCancel(() -> cancelled.complete(null));
        cancelled.join();
      }
      return script;
    }

    @Override
    public byte[] echo(int id, byte[] bytes) {
      begin(id);
      return bytes;
    }

    @Override
    public CloseableIterator<Integer> download(int id) {
      return begin(id).source();
    }

    @Override
    public int upload(int id, CloseableIterator<Integer> numbers) {
      return consume(numbers, begin(id));
    }

    @Override
    public CloseableIterator<Integer> chat(int id, CloseableIterator<Integer> numbers) {
      Script script = begin(id);
      consume(numbers, script);
      return script.source();
    }
  }
}
