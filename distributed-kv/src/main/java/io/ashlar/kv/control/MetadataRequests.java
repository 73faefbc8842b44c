package io.ashlar.kv.control;

import static io.ashlar.kv.protocol.Message.NO_NUMBER;

import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.topology.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of this process to the controller. Each is retried until it has a response. A client
 * sends them to any node, which forwards them. Confined to the event loop.
 */
public final class MetadataRequests {
  private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The number of random bits in the first call number. */
  private static final int FIRST_CALL_BITS = 34;

  private static final class Pending {
    final Request request;
    final long deadlineNanos;
    final CompletableFuture<@Nullable Void> future = new CompletableFuture<>();
    @Nullable Neighbor receiver;
    long sentNanos;

    Pending(Request request, long deadlineNanos) {
      this.request = request;
      this.deadlineNanos = deadlineNanos;
    }
  }

  private final Links links;
  private final Supplier<String> situation;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();

  /** Starts at random, so that a response to an earlier start of the process matches no request. */
  private long lastCall;

  public MetadataRequests(Links links, long run, Supplier<String> situation) {
    this.links = links;
    this.situation = situation;
    this.lastCall = run >>> (Long.SIZE - FIRST_CALL_BITS);
  }

  /**
   * Sends a request. The future completes after this process has a topology that fulfils it. It
   * fails with a {@link NotEnoughReplicasException} at the deadline.
   */
  public CompletableFuture<@Nullable Void> submit(Request request, long now, long timeoutNanos) {
    Pending next = new Pending(request, now + timeoutNanos);
    pending.put(++lastCall, next);
    send(lastCall, next, now);
    return next.future;
  }

  /** Repeats and times out requests. */
  public void tick(long now) {
    for (Long call : List.copyOf(pending.keySet())) {
      Pending request = pending.get(call);
      if (request != null && now - request.deadlineNanos < 0) {
        send(call, request, now);
      } else if (request != null) {
        pending.remove(call);
        request.future.completeExceptionally(timedOut(request));
      }
    }
  }

  private KvException timedOut(Pending request) {
    if (links.self().isClient()
        && request.request.needsAdministrator()
        && request.receiver == null
        && !links.all().isEmpty()) {
      return new KvException(
          "no node admits this client as an administrator: use a certificate that the nodes list in administrators, or connect over loopback if they have no list");
    }
    String subject =
        request.request instanceof Request.Refresh
            ? "the list of buckets. The call had no effect: retry later. "
            : "a change, which may still take effect: retry it. ";
    return new NotEnoughReplicasException(
        /* required= */ 1,
        /* available= */ 0,
        "the metadata group has not confirmed " + subject + situation.get());
  }

  private void send(long call, Pending request, long now) {
    Neighbor last = request.receiver;
    if (last != null
        && isReceiver(last, request.request)
        && now - request.sentNanos < RESEND_NANOS) {
      return;
    }
    byte[] bytes = Fields.encode(request.request::write);
    List<Neighbor> nodes = new ArrayList<>(links.all());
    // Start after the previous receiver, so that a retry prefers another node.
    Collections.rotate(nodes, -nodes.indexOf(last) - 1);
    for (Neighbor node : nodes) {
      if (isReceiver(node, request.request) && trySendTo(node, call, request.request, bytes)) {
        request.receiver = node;
        request.sentNanos = now;
        return;
      }
    }
  }

  private boolean isReceiver(Neighbor node, Request request) {
    Heartbeat heartbeat = node.heartbeat();
    return node.isReachable()
        && heartbeat != null
        && (links.self().isClient()
            || (request instanceof Request.Recover ? node.isSelf : heartbeat.leads()));
  }

  private boolean trySendTo(Neighbor node, long call, Request request, byte[] bytes) {
    if (links.self().isClient() && request.needsAdministrator()) {
      return links.sendAsAdministrator(node, call, bytes);
    }
    Message.write(
        links.to(node, Lane.CONTROL, bytes.length),
        MessageType.REQUEST,
        call,
        null,
        NO_NUMBER,
        bytes);
    return true;
  }

  /** Responds to a request. The {@code problem} explains a rejection, and is null on success. */
  public static void respond(Links links, Neighbor peer, long call, @Nullable String problem) {
    byte[] body = Fields.encode(out -> out.writeText(problem));
    Message.write(
        links.to(peer, Lane.CONTROL, body.length), MessageType.OK, call, null, NO_NUMBER, body);
  }

  public void onResponse(Message response) {
    String problem = response.body().readText();
    Pending request = pending.remove(response.call);
    if (request != null && problem == null) {
      request.future.complete(null);
    } else if (request != null) {
      request.future.completeExceptionally(new KvException(Objects.requireNonNull(problem)));
    }
  }

  /** Fails all requests. */
  public void failAll(RuntimeException failure) {
    List<Pending> open = List.copyOf(pending.values());
    pending.clear();
    open.forEach(request -> request.future.completeExceptionally(failure));
  }
}
