package io.ashlar.spring.cloud;

import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.resilience.Outcome;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpStatusCode;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.Disposable;

/**
 * Holds a lease for each running call of one service, from which the balancer learns the load and
 * the health of the servers.
 *
 * <p>A lease begins in {@link #onStartRequest}. It ends in {@link #onComplete}, which Spring Cloud
 * calls when the response headers have arrived or the call has failed. Gateway and {@code
 * WebClient} do not call it after a cancellation, so our filters around theirs supply the attribute
 * {@link #CANCELLATION}. Thread-safe.
 */
final class LeaseLifecycle implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {
  /**
   * The request attribute with a {@link Disposable.Swap}, which is disposed when a reactive call
   * ends in any way. If the call is cancelled while it starts, the swap is already disposed, and
   * immediately runs the cleanup action that is added to it later.
   */
  static final String CANCELLATION = LeaseLifecycle.class.getName() + ".cancellation";

  /** The status codes with which a healthy server responds to an aborted or stalled upload. */
  private static final Set<Integer> INCOMPLETE_UPLOAD_STATUSES = Set.of(400, 408);

  private static final int MAX_CAUSES = 32;

  private static final boolean HAS_SPRING_MVC =
      ClassUtils.isPresent(
          "org.springframework.web.servlet.function.ServerResponse",
          LeaseLifecycle.class.getClassLoader());

  private final LoadBalancer balancer;
  private final Set<Integer> failureStatuses;

  /**
   * The in-flight calls. Requests are compared by identity, because two requests with the same
   * content are equal.
   */
  private final Map<Request<?>, RunningCall> running =
      Collections.synchronizedMap(new IdentityHashMap<>());

  LeaseLifecycle(LoadBalancer balancer, Set<Integer> failureStatuses) {
    this.balancer = balancer;
    this.failureStatuses = failureStatuses;
  }

  @Override
  public void onStart(Request<Object> request) {}

  @Override
  public void onStartRequest(Request<Object> request, Response<ServiceInstance> choice) {
    ServiceInstance instance = choice.getServer();
    if (instance == null || Requests.isWebSocket(request)) {
      return;
    }
    String id = InstanceIndex.idOf(instance);
    balancer.leaseEndpoint(id).ifPresent(lease -> track(request, lease));
    if (Requests.attribute(request, TriedServers.ATTRIBUTE) instanceof TriedServers tried) {
      tried.of(balancer.name()).add(id);
    }
  }

  private void track(Request<?> request, Lease lease) {
    if (!Requests.triedIds(request, balancer.name()).isEmpty()) {
      lease.markRetry();
    }
    Upload upload =
        Requests.attribute(request, Upload.ATTRIBUTE) instanceof Upload reported
            ? reported
            : new Upload();
    RunningCall call = new RunningCall(lease, System.nanoTime(), upload);
    running.put(request, call);
    if (Requests.attribute(request, CANCELLATION) instanceof Disposable.Swap cancellation) {
      cancellation.update(() -> {
        if (running.remove(request, call)) {
          call.end(Outcome.NONE);
        }
      });
    }
  }

  @Override
  public void onComplete(CompletionContext<Object, ServiceInstance, Object> completion) {
    RunningCall call = running.remove(completion.getLoadBalancerRequest());
    if (call == null) {
      return;
    }
    Throwable failure = completion.getThrowable();
    HttpStatusCode status = statusOf(completion);
    if (failure != null) {
      call.end(outcomeOf(failure));
    } else if (status != null && status.isError()) {
      call.endWithErrorReply(outcomeOf(status), status);
    } else {
      call.end(Outcome.SUCCESS);
    }
  }

  private static @Nullable HttpStatusCode statusOf(CompletionContext<?, ?, ?> completion) {
    Object response = completion.getClientResponse();
    if (HAS_SPRING_MVC && response instanceof ServerResponse mvcResponse) {
      return mvcResponse.statusCode();
    }
    return response instanceof ResponseData responseData ? responseData.getHttpStatus() : null;
  }

  /**
   * Classifies an error status. Only the configured failure statuses count against a server. Other
   * 5xx responses are ignored, because any client could provoke a 500 on every server. A 4xx shows
   * that the server works.
   */
  private Outcome outcomeOf(HttpStatusCode status) {
    if (failureStatuses.contains(status.value())) {
      return Outcome.FAILURE;
    }
    return status.is5xxServerError() ? Outcome.NONE : Outcome.SUCCESS;
  }

  /**
   * Classifies an exception. Only timeouts and I/O errors count against a server. Other exceptions
   * come from the request or from a filter. Timeouts are recognized by class name, because the
   * exceptions of Netty, Gateway and the JDK have no common supertype.
   */
  private static Outcome outcomeOf(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    if (causes.stream().anyMatch(e -> e.getClass().getName().endsWith("TimeoutException"))) {
      return Outcome.TIMEOUT;
    }
    return causes.stream().anyMatch(IOException.class::isInstance)
        ? Outcome.of(failure)
        : Outcome.NONE;
  }

  private record RunningCall(Lease lease, long startNanos, Upload upload) {
    /** Closes the lease, without counting a slow or aborted upload as the server's fault. */
    void end(Outcome outcome) {
      if (upload.isUnfinished()) {
        lease.close(Outcome.NONE, 0);
        return;
      }
      long serverNanos = serverNanos();
      boolean isCausedBySlowUpload =
          outcome == Outcome.TIMEOUT && upload.nanosAfter(startNanos) > serverNanos;
      lease.close(isCausedBySlowUpload ? Outcome.NONE : outcome, serverNanos);
    }

    /**
     * Closes the lease after an error status. A broken server may reply before it has read the
     * whole upload. That is recorded as an error reply too, but does not count toward ejecting the
     * server.
     */
    void endWithErrorReply(Outcome outcome, HttpStatusCode status) {
      if (!upload.isUnfinished()) {
        lease.closeWithErrorReply(outcome, serverNanos());
      } else if (INCOMPLETE_UPLOAD_STATUSES.contains(status.value())) {
        end(Outcome.NONE);
      } else {
        lease.closeWithErrorReply(Outcome.NONE, 0);
      }
    }

    /** Returns the call's duration so far, minus the time spent waiting for the upload. */
    private long serverNanos() {
      return Math.max(0, System.nanoTime() - startNanos - upload.nanosAfter(startNanos));
    }
  }
}
