package io.ashlar.examples.microblog.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.social.Post;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RankingTest {
  @Test
  void pagesShowEachPostOnceWhileScoresChangeAndPostsComeAndGo() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      TreeSet<Long> ids =
          LongStream.rangeClosed(1, 60)
              .map(n -> 10 * n)
              .boxed()
              .collect(Collectors.toCollection(TreeSet::new));
      Set<Long> lasting = new HashSet<>(ids);
      Ranking.Source feed =
          (before, size) ->
              PostPage.of(
                  ids.headSet(before, false).descendingSet().stream()
                      .limit(size + 1L)
                      .map(id ->
                          new Post(new PostId("ada", id), "", "", false, random.nextInt(50), 0))
                      .toList(),
                  size);

      List<Long> shown = new ArrayList<>();
      String cursor = "";
      do {
        PostPage page = Ranking.page(feed, cursor, 1 + random.nextInt(6), Instant.EPOCH);
        page.posts().forEach(post -> shown.add(post.id()));
        cursor = page.next();
        ids.add(1 + 10L * random.nextInt(80)); // new, or delivered late
        long deleted = 10L * random.nextInt(200);
        ids.remove(deleted);
        lasting.remove(deleted);
      } while (!cursor.isEmpty());

      assertThat(shown).as("seed " + seed).doesNotHaveDuplicates().containsAll(lasting);
    }
  }
}
