package io.ashlar.rpc.call;

import java.util.concurrent.Executor;

/**
 * A call that may have a span. A histogram takes its exemplar from the current span, but a call
 * ends in any thread.
 */
public interface Traced {
  /**
   * Sets an executor that runs a task immediately, with the call's span as the current one.
   *
   * @param maybeSampled false if the span cannot be an exemplar
   */
  void setSpan(Executor span, boolean maybeSampled);
}
