package io.ashlar.rpc.call;

import java.util.concurrent.Executor;

/**
 * A call that may have a tracing span. A latency histogram takes its exemplar (a link to a trace)
 * from the current span. A call can end in any thread, so its span must be made current while the
 * call is recorded.
 */
public interface Traced {
  /**
   * Sets an executor that runs a task immediately, with the call's span as the current one.
   *
   * @param maybeSampled false if the span cannot be an exemplar
   */
  void setSpan(Executor spanExecutor, boolean maybeSampled);
}
