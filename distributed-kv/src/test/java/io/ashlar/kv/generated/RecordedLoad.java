package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Threads that read, write and delete a few hot keys, and record what they see. */
final class RecordedLoad implements AutoCloseable {
  private static final int CALLERS = 3;
  private static final int KEYS = 8;

  private final HistoryRecorder<KeyValueModel.Input, Reply<String>> history =
      new HistoryRecorder<>();
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(CALLERS);
  private final List<Future<?>> callers = new ArrayList<>();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger rejected = new AtomicInteger();
  private final AtomicInteger uncertain = new AtomicInteger();
  private final Map<String, String> lastRead = new ConcurrentHashMap<>();
  private final Bucket<String, String> bucket;
  private final String keyPrefix;

  RecordedLoad(Bucket<String, String> bucket, String keyPrefix, SeededRandom random) {
    this.bucket = bucket;
    this.keyPrefix = keyPrefix;
    for (int caller = 0; caller < CALLERS; caller++) {
      SeededRandom own = random.fork(keyPrefix + caller);
      callers.add(threads.scheduleWithFixedDelay(() -> call(own), 0, 20, TimeUnit.MILLISECONDS));
    }
  }

  private enum PlainCall {
    DELETE,
    @Weight(2)
    PUT,
    @Weight(2)
    GET
  }

  private void call(SeededRandom random) {
    String key = keyPrefix + random.nextInt(KEYS);
    String value = Long.toHexString(random.nextLong());
    if (bucket instanceof ConditionalBucket<String, String> conditional && random.nextBoolean()) {
      callConditionally(conditional, key, value, random);
      return;
    }
    switch (Choices.sample(random, PlainCall.class)) {
      case DELETE ->
          record(
              new KeyValueModel.Delete(key),
              () -> {
                bucket.delete(key);
                return Reply.done();
              });
      case PUT ->
          record(
              new KeyValueModel.Put(key, value),
              () -> {
                bucket.put(key, value);
                return Reply.done();
              });
      case GET -> read(key);
    }
  }

  private enum ConditionalCall {
    PUT_IF_ABSENT,
    COMPARE_AND_SET,
    COMPARE_AND_DELETE,
    UPDATE
  }

  private void callConditionally(
      ConditionalBucket<String, String> conditional,
      String key,
      String value,
      SeededRandom random) {
    String seen = lastRead.getOrDefault(key, "none");
    switch (Choices.sample(random, ConditionalCall.class)) {
      case PUT_IF_ABSENT ->
          record(
              new KeyValueModel.CompareAndSet(key, "", value),
              () -> Reply.doneIf(conditional.putIfAbsent(key, value)));
      case COMPARE_AND_SET ->
          record(
              new KeyValueModel.CompareAndSet(key, seen, value),
              () -> Reply.doneIf(conditional.compareAndSet(key, seen, value)));
      case COMPARE_AND_DELETE ->
          record(
              new KeyValueModel.CompareAndSet(key, seen, ""),
              () -> Reply.doneIf(conditional.compareAndDelete(key, seen)));
      case UPDATE ->
          record(
              new KeyValueModel.Append(key, value),
              () -> {
                lastRead.put(
                    key, conditional.update(key, old -> Objects.toString(old, "") + value));
                return Reply.done();
              });
    }
  }

  private void read(String key) {
    record(new KeyValueModel.Get(key), () -> Reply.value(Objects.toString(get(key), "")));
  }

  private @Nullable String get(String key) {
    String value = bucket.get(key);
    lastRead.put(key, Objects.toString(value, "none"));
    return value;
  }

  private void record(KeyValueModel.Input input, Supplier<Reply<String>> action) {
    var call = history.invoke(history.newProcess(), input);
    try {
      call.ok(action.get());
      acknowledged.incrementAndGet();
    } catch (UnknownOutcomeException e) {
      call.unknown();
      uncertain.incrementAndGet();
    } catch (NotEnoughReplicasException | OverloadedException e) {
      call.fail();
      rejected.incrementAndGet();
    }
  }

  /** Stops the load, checks its history, and returns how many calls it has. */
  String assertLinearizable() throws InterruptedException {
    assertThat(callers)
        .as("callers, which end only by an unexpected exception")
        .noneMatch(Future::isDone);
    close();
    assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    IntStream.range(0, KEYS).forEach(key -> read(keyPrefix + key));
    LinearizabilityChecker.ofDefaults(new KeyValueModel()).assertLinearizable(history.history());
    return "%s acknowledged, %s rejected and %s uncertain calls"
        .formatted(acknowledged, rejected, uncertain);
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
