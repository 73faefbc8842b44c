package io.ashlar.rpc.stream;

import java.util.concurrent.Flow;

/**
 * A stream that fails before its first message.
 *
 * @param failure what each subscriber gets
 */
public record FailedPublisher(Throwable failure) implements Flow.Publisher<Object> {
  @Override
  public void subscribe(Flow.Subscriber<? super Object> subscriber) {
    subscriber.onSubscribe(
        new Flow.Subscription() {
          @Override
          public void request(long count) {}

          @Override
          public void cancel() {}
        });
    subscriber.onError(failure);
  }
}
