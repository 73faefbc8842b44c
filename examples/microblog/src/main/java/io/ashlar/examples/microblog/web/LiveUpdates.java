package io.ashlar.examples.microblog.web;

import static java.util.Objects.requireNonNull;

import io.ashlar.cache.CacheLoadException;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.social.Graph;
import io.ashlar.examples.microblog.social.Sessions;
import io.ashlar.examples.microblog.social.Viewer;
import io.ashlar.resilience.ResilienceException;
import io.javalin.http.sse.SseClient;
import io.javalin.http.sse.SseHandler;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Server-sent events that announce changes to a feed. The browser then reads its feed again, as it
 * does after a reconnect, so a lost event loses no post. Thread-safe.
 */
final class LiveUpdates implements AutoCloseable {
  private static final int MAX_STREAMS = 2_000;
  private static final int MAX_STREAMS_OF_A_USER = 20;

  /** Queued in place of a post id to send an SSE comment, which the browser ignores. */
  private static final String HEARTBEAT = "";

  /** The stream of one page. Events that arrive while one is being sent collapse into the last. */
  private final class Subscriber {
    final SseClient client;
    final AtomicReference<@Nullable String> pending = new AtomicReference<>();
    final String token;
    volatile Viewer viewer;

    Subscriber(SseClient client, String token, Viewer viewer) {
      this.client = client;
      this.token = token;
      this.viewer = viewer;
    }

    void offer(String post) {
      if (pending.getAndUpdate(old -> old != null && post.equals(HEARTBEAT) ? old : post) == null) {
        senders.execute(this::send);
      }
    }

    private void send() {
      String post;
      do {
        post = pending.get();
        if (HEARTBEAT.equals(post)) {
          client.sendComment("");
        } else {
          client.sendEvent("feed", requireNonNull(post));
        }
      } while (!pending.compareAndSet(post, null));
      if (client.terminated()) {
        subscribers.remove(this);
      }
    }

    void reload() {
      try {
        viewer = graph.viewer(viewer.name());
        // The id 0 stands for no particular post. Any event makes the browser reload its feed.
        offer("0");
      } catch (CacheLoadException | ResilienceException shardIsDown) {
        client.close();
      }
    }
  }

  private final Graph graph;
  private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

  /** A client that does not read blocks one of these threads, until Jetty's idle timeout. */
  private final ExecutorService senders = Executors.newCachedThreadPool();

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  LiveUpdates(Graph graph) {
    this.graph = graph;
    // Only a write reveals that a client has left.
    Future<?> _ =
        timer.scheduleAtFixedRate(
            () -> subscribers.forEach(subscriber -> subscriber.offer(HEARTBEAT)),
            10,
            10,
            TimeUnit.SECONDS);
  }

  void open(Visit visit) throws Exception {
    Viewer viewer = graph.viewer(visit.user());
    if (subscribers.size() >= MAX_STREAMS
        || subscribers.stream().filter(other -> other.viewer.name().equals(viewer.name())).count()
            >= MAX_STREAMS_OF_A_USER) {
      throw new RequestException(429, "Too many pages are open.");
    } else if (!visit.header("Accept").equals("text/event-stream")) {
      throw new RequestException(406, "This address needs Accept: text/event-stream.");
    }
    new SseHandler(
            client -> {
              Subscriber subscriber = new Subscriber(client, visit.token(), viewer);
              client.keepAlive();
              client.onClose(() -> subscribers.remove(subscriber));
              subscribers.add(subscriber);
              subscriber.reload();
            })
        .handle(visit.http);
  }

  /** Call this after the caches have applied the notice. */
  void onNotice(Notice notice) {
    for (Subscriber subscriber : subscribers) {
      boolean concernsFeed = subscriber.viewer.authors().contains(notice.key());
      switch (notice.kind()) {
        case DELIVERED, POST -> {
          if (concernsFeed) {
            subscriber.offer(Long.toString(notice.id()));
          }
        }
        case VIEWER, EVERYTHING -> {
          if (notice.key().isEmpty() || notice.key().equals(subscriber.viewer.name())) {
            timer.execute(subscriber::reload);
          }
        }
        case SESSION -> {
          if (notice.key().equals(Sessions.keyOf(subscriber.token))) {
            senders.execute(subscriber.client::close);
          }
        }
        case IMAGE -> {}
      }
    }
  }

  @Override
  public void close() {
    List<Subscriber> open = List.copyOf(subscribers);
    subscribers.clear();
    open.forEach(subscriber -> subscriber.client.close());
    timer.shutdownNow();
    senders.shutdownNow();
  }
}
