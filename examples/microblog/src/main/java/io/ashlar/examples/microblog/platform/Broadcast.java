package io.ashlar.examples.microblog.platform;

import static java.util.Objects.requireNonNull;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.rpc.RpcClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends notices to all processes of a service, which it finds in the registry. Thread-safe.
 *
 * <p>Notices are not stored. A process that has missed one, or was absent from the registry, gets
 * {@link Notice#EVERYTHING} when it can be reached again. If the sender dies first, only the time
 * to live of the caches limits the staleness.
 */
public final class Broadcast implements Notice.Receiver, AutoCloseable {
  private record Recipient(RpcClient client, Notice.Receiver receiver, AtomicBoolean hasMissed) {
    CompletableFuture<Boolean> send(Notice notice) {
      return receiver
          .receive(notice)
          .exceptionally(failure -> {
            hasMissed.set(true);
            return false;
          });
    }
  }

  private final String self;
  private final Function<Endpoint, RpcClient> clients;
  private final List<Consumer<Notice>> listeners = new CopyOnWriteArrayList<>();
  private final Map<Endpoint, Recipient> recipients = new ConcurrentHashMap<>();
  private final ScheduledExecutorService upkeep = Executors.newSingleThreadScheduledExecutor();
  private final EndpointSource.Subscription subscription;

  /**
   * Creates a broadcast that watches the registry for the processes of a service.
   *
   * @param self the id of this process, whose listeners are called directly
   * @param clients creates the client for a process; its timeout limits {@link #send}
   */
  public Broadcast(String self, EndpointSource service, Function<Endpoint, RpcClient> clients) {
    this.self = self;
    this.clients = clients;
    // A process that is missing from the first list of endpoints and appears later may have been
    // running in the meantime, so it is treated as having missed notices.
    AtomicBoolean hasFirstList = new AtomicBoolean();
    subscription = service.subscribe(endpoints -> update(endpoints, hasFirstList.getAndSet(true)));
    Future<?> _ = upkeep.scheduleWithFixedDelay(this::repair, 250, 250, TimeUnit.MILLISECONDS);
  }

  private void update(List<Endpoint> endpoints, boolean haveMissed) {
    for (Endpoint endpoint : endpoints) {
      if (!endpoint.id().equals(self) && !recipients.containsKey(endpoint)) {
        RpcClient client = clients.apply(endpoint);
        recipients.put(
            endpoint,
            new Recipient(
                client, client.service(Notice.Receiver.class), new AtomicBoolean(haveMissed)));
      }
    }
    for (Endpoint endpoint : List.copyOf(recipients.keySet())) {
      if (!endpoints.contains(endpoint)) {
        upkeep.execute(requireNonNull(recipients.remove(endpoint)).client::close);
      }
    }
  }

  /**
   * Sends {@link Notice#EVERYTHING} to each process that has missed a notice, so that the process
   * invalidates its caches. If this call fails too, the next run retries it.
   */
  private void repair() {
    for (Recipient recipient : recipients.values()) {
      if (recipient.hasMissed.getAndSet(false)) {
        Future<?> _ = recipient.send(Notice.EVERYTHING);
      }
    }
  }

  /** Adds a listener in this process, which must not block. */
  public void listen(Consumer<Notice> listener) {
    listeners.add(listener);
  }

  /** Passes a notice to the listeners in this process only. */
  public void applyLocally(Notice notice) {
    listeners.forEach(listener -> listener.accept(notice));
  }

  @Override
  public CompletableFuture<Boolean> receive(Notice notice) {
    applyLocally(notice);
    return CompletableFuture.completedFuture(true);
  }

  /** Sends a notice, and waits until each process has applied it or has timed out. Never fails. */
  public void send(Notice notice) {
    start(notice).forEach(CompletableFuture::join);
  }

  /** Sends a notice without waiting. */
  public void sendLater(Notice notice) {
    start(notice);
  }

  private List<CompletableFuture<Boolean>> start(Notice notice) {
    applyLocally(notice);
    return recipients.values().stream().map(recipient -> recipient.send(notice)).toList();
  }

  @Override
  public void close() {
    subscription.close();
    upkeep.shutdown();
    recipients.values().forEach(recipient -> recipient.client.close());
  }
}
