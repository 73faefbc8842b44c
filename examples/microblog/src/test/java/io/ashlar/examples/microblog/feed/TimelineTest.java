package io.ashlar.examples.microblog.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TimelineTest {
  @Test
  void unionInAnyOrderHasEachPostAboveItsFloorOnce() {
    Random random = new Random(1);
    for (int run = 0; run < 50; run++) {
      TreeSet<PostId> all = new TreeSet<>(PostId.NEWEST_FIRST);
      List<Timeline> siblings = new ArrayList<>();
      for (int step = 0; step < 10 * run; step++) {
        PostId post = new PostId("ada", 1 + random.nextInt(600));
        all.add(post);
        siblings.add(Timeline.of(post));
        if (random.nextInt(8) == 0) { // A compaction has read only some of the siblings.
          Collections.shuffle(siblings, random);
          List<Timeline> read = siblings.subList(0, random.nextInt(siblings.size() + 1));
          Timeline union = Timeline.union(read);
          read.clear();
          siblings.add(union);
        }
      }

      Timeline union = Timeline.union(siblings);

      assertThat(union.posts())
          .as("run " + run)
          .isEqualTo(all.stream().limit(Timeline.CAPACITY).toList());
      assertThat(union.posts())
          .isEqualTo(all.stream().filter(post -> post.id() > union.floor()).toList());
    }
  }

  @Test
  void concurrentPushesLoseNothingAndPostsFromBeforeTheStoreArePulled() {
    try (KvNode store =
        KvNode.builder(Cluster.of("n1", "n1=127.0.0.1:" + FreePorts.next()))
            .partitions(1)
            .timeout(Duration.ofMinutes(2))
            .build()) {
      Timelines timelines = new Timelines(store, new Timeouts(Duration.ofMinutes(9)), () -> 7L);
      List<PostId> posts =
          LongStream.range(8, 8 + Timeline.CAPACITY).mapToObj(id -> new PostId("ada", id)).toList();

      posts.stream()
          .map(post -> timelines.push("bob", Timeline.of(post)))
          .toList()
          .forEach(CompletableFuture::join);

      assertThat(timelines.read("bob").posts()).containsExactlyInAnyOrderElementsOf(posts);
      Timelines restarted = new Timelines(store, new Timeouts(Duration.ofMinutes(9)), () -> 999L);
      assertThat(restarted.read("eve")).isEqualTo(new Timeline(List.of(), 7));
    }
  }
}
