package io.ashlar.benchmarks.suites.messaging;

import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.messaging.task.TaskQueueBuilder;
import io.lettuce.core.RedisClient;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Workers that empty a queue of tasks that only count. The first third is the warm-up. */
public abstract class ShortTasks implements Workload {
  static final int WORKERS = 8;

  final Progress done = new Progress();

  final Map<String, Double> measure(int tasks) throws InterruptedException {
    done.await(tasks / 3);
    return done.rateUpTo(tasks);
  }

  /** Ashlar's queue with its default options. */
  public static final class OnRedis extends ShortTasks {
    private static final int TASKS = 45_000;

    @Override
    public Map<String, Double> run() throws Exception {
      try (RedisClient redis = RedisClient.create(Servers.redis())) {
        redis.connect().sync().flushall();
        TaskQueueBuilder<String> builder =
            TaskQueue.builder(redis, "bench", String.class).concurrency(WORKERS);
        try (TaskQueue<String> client = builder.buildWithoutWorkers()) {
          AtomicInteger left = new AtomicInteger(TASKS);
          new Crew(64, () -> left.getAndDecrement() > 0 && client.submit(PAYLOAD).isNew()).join();
        }
        TaskQueue<String> queue = builder.build(task -> done.add(1));
        try {
          return measure(TASKS);
        } finally {
          queue.close();
        }
      }
    }
  }
}
