package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.proxy.cluster.Blame;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.config.HealthConfig;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.resilience.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The servers that one request tries, and the outcomes that count for their health.
 *
 * <p>An unreachable server always counts as failed. A time-out, a 5xx status or a broken response
 * may also be caused by the request. By default it counts only with evidence against the server: a
 * retry succeeds elsewhere, or {@link Blame} has seen another server serve the same target.
 */
final class Attempts {
  private final Cluster cluster;
  private final RequestHead request;
  private int count;

  /** The ids of the servers that have failed. */
  private List<String> tried = List.of();

  private @Nullable Lease lease;
  private @Nullable Member last;
  private long startNanos;

  /** Until the head of the response; negative before. */
  private long latencyNanos = -1;

  /** The previous attempt, whose outcome depends on the current one. */
  private @Nullable Lease suspect;

  private Outcome suspectOutcome = Outcome.NONE;

  Attempts(Cluster cluster, RequestHead request) {
    this.cluster = cluster;
    this.request = request;
  }

  Cluster cluster() {
    return cluster;
  }

  int count() {
    return count;
  }

  /** Returns the id of the latest server, or an empty string. */
  String serverId() {
    return last == null ? "" : last.endpoint().id();
  }

  Member member() {
    return Objects.requireNonNull(last);
  }

  /**
   * Selects a server that has not been tried. Returns whether there is one.
   *
   * @param pinned the id of the server on which the client has authenticated, or null
   */
  boolean next(String client, @Nullable String pinned, long now) {
    Lease next =
        cluster.lease(
            request, client, pinned == null ? cluster.stickyServer(request) : pinned, tried);
    if (next == null) {
      return false;
    }
    lease = next;
    last = next.member();
    startNanos = now;
    if (count++ > 0) {
      cluster.stats().retried();
    }
    return true;
  }

  void onHead(int status, long now) {
    latencyNanos = Math.max(0, now - startNanos);
    closeSuspect(status < 500);
  }

  /** Ends the current attempt after a complete response. */
  void onResponse(int status) {
    boolean alwaysCounts =
        status >= 300 && cluster.config().health().failures().statuses().contains(status);
    if (alwaysCounts || status >= 500) {
      cluster.noteFailure(member().endpoint(), "status " + status);
      close(
          alwaysCounts || cluster.blame().onFailure(request.target(), member())
              ? Outcome.FAILURE
              : Outcome.NONE);
    } else {
      cluster.blame().onSuccess(request.target(), member());
      cluster.retryBudget().onSuccess();
      close(Outcome.SUCCESS);
    }
  }

  /** Ends the current attempt after a failure on the server's side. */
  void onFailure(Cause cause, String detail) {
    Member member = member();
    cluster.noteFailure(member.endpoint(), cause.label() + (detail.isEmpty() ? "" : ": " + detail));
    tried = Stream.concat(tried.stream(), Stream.of(serverId())).toList();
    boolean isTimeout = cause.status() == 504;
    Outcome outcome = isTimeout ? Outcome.TIMEOUT : Outcome.FAILURE;
    HealthConfig.Failures failures = cluster.config().health().failures();
    if (cause.isUnreachable()
        || (isTimeout ? failures.timeouts() : failures.errors())
        || cluster.blame().onFailure(request.target(), member)) {
      close(outcome);
    } else {
      closeSuspect(false);
      suspect = lease;
      suspectOutcome = outcome;
      lease = null;
    }
  }

  /** Ends all attempts. Those without an outcome say nothing about their servers. */
  void close() {
    close(Outcome.NONE);
    closeSuspect(false);
  }

  private void close(Outcome outcome) {
    Lease open = lease;
    lease = null;
    if (open != null) {
      if (latencyNanos < 0) {
        open.close(outcome);
      } else {
        open.close(outcome, latencyNanos);
      }
    }
  }

  private void closeSuspect(boolean isGuilty) {
    if (suspect != null) {
      suspect.close(isGuilty ? suspectOutcome : Outcome.NONE);
      suspect = null;
    }
  }
}
