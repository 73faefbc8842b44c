package io.ashlar.capacity.queueing;

import io.ashlar.capacity.Rate;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;

/**
 * A queue whose service times or arrival intervals need not be exponentially distributed. Its mean
 * wait is the mean wait of the corresponding M/M/c queue, multiplied by {@code waitFactor}.
 */
record GeneralQueue(MultiServerQueue exponential, double waitFactor, boolean isApproximate)
    implements QueueModel {
  @Override
  public double utilization() {
    return exponential.utilization();
  }

  @Override
  public Duration meanWait() {
    return Seconds.toDuration(exponential.waitSeconds() * waitFactor);
  }

  @Override
  public Duration meanResponse() {
    return Seconds.toDuration(responseSeconds());
  }

  @Override
  public Rate throughput() {
    return exponential.throughput();
  }

  @Override
  public double meanInSystem() {
    return throughput().perSecond() * responseSeconds();
  }

  private double responseSeconds() {
    return exponential.waitSeconds() * waitFactor + exponential.serviceSeconds();
  }
}
