package io.ashlar.examples.microblog.node;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.microblog.platform.Events;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Telemetry;
import io.ashlar.examples.microblog.web.Services;
import io.ashlar.raft.LeaderTask;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The work that only the Raft leader does. Each job is harmless if two leaders overlap. */
record PeriodicJobs(Services services, Shards shards, Events events) implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicJobs.class);
  private static final Duration PERIOD = Duration.ofSeconds(5);
  private static final Duration IMAGE_COLLECTION_PERIOD = Duration.ofHours(1);

  @Override
  public void run(long token) throws InterruptedException {
    boolean isIndexed = false;
    for (long round = 1; ; round++) {
      isIndexed = isIndexed || attempt("update the search terms", services.posts()::reindex);
      attempt("count the trends", services.trends()::refresh);
      for (String shard : shards.names()) {
        attempt("replay the lost events of " + shard, () -> events.replayLostEvents(shard));
      }
      if (round % IMAGE_COLLECTION_PERIOD.dividedBy(PERIOD) == 0) {
        attempt(
            "collect images",
            () -> services.images().collect(Instant.now().minus(IMAGE_COLLECTION_PERIOD)));
      }
      Thread.sleep(PERIOD.toMillis());
    }
  }

  private static boolean attempt(String job, Telemetry.Work work) {
    try {
      work.run();
      return true;
    } catch (Exception e) {
      LOG.warn("cannot {}: {}", job, Console.explain(e));
      return false;
    }
  }
}
