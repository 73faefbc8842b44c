package io.ashlar.examples.microblog.lab;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.microblog.feed.Timeline;
import io.ashlar.examples.microblog.image.Images;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Sql;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.examples.microblog.social.Accounts;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.SiblingBucket;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Data that is written once, before the faults, and never again. A steady load would hide the loss
 * of such data, because it rewrites its own keys and keeps them in caches. This class therefore
 * reads the databases and the store directly. Not thread-safe.
 */
final class OldData {
  private final Supplier<Shards> shards;
  private final KvStore store;
  private final Timeouts timeouts;
  private final List<String> authors;
  private final List<String> readers;
  private final List<String> images = new ArrayList<>();
  private Map<String, List<String>> expected = Map.of();

  /** Each author will post an image, and each reader will follow one author. */
  OldData(Supplier<Shards> shards, KvStore store, Timeouts timeouts, int authors, int readers) {
    this.shards = shards;
    this.store = store;
    this.timeouts = timeouts;
    this.authors = Population.numbered(Accounts.BOT + "old-author-", authors);
    this.readers = Population.numbered(Accounts.BOT + "old-reader-", readers);
  }

  /**
   * Writes and records the data, unless that has been done.
   *
   * @param pullThreshold posts are pushed to timelines only if their author has fewer followers
   *     than this
   */
  void write(Population population, Client client, int pullThreshold) {
    if (!expected.isEmpty()) {
      return;
    }
    population.addUsers(users(), "");
    population.follow(
        IntStream.range(0, readers.size())
            .mapToObj(i -> new Population.Edge(readers.get(i), authors.get(i % authors.size())))
            .toList());
    images.clear();
    for (String author : authors) {
      String token = population.tokenOf(author);
      byte[] image = Landscapes.draw(100 + images.size());
      images.add(
          Client.insist(() -> client.upload(token, "By " + author, "old", image))
              .path("image")
              .asString());
    }
    if (readers.size() / authors.size() + 1 < pullThreshold) {
      SiblingBucket<String, Timeline> bucket =
          store.siblingBucket("timelines", String.class, Timeline.class);
      for (String reader : readers) {
        Waits.retry(
            reader + " has a timeline",
            () -> {
              if (bucket.get(reader).values().isEmpty()) {
                throw new IllegalStateException("the fan-out has not reached it");
              }
            });
      }
    }
    expected = read();
  }

  /**
   * Returns the number of records of each kind.
   *
   * @throws IllegalStateException if a record is lost, changed or duplicated
   */
  String verify() {
    if (expected.isEmpty()) {
      return "old data: none yet";
    }
    Map<String, List<String>> actual = read();
    StringJoiner counts = new StringJoiner(", ", "old data is intact: ", "");
    List<String> differences = new ArrayList<>();
    expected.forEach((kind, records) -> {
      List<String> surplus = new ArrayList<>(requireNonNull(actual.get(kind)));
      List<String> lost = new ArrayList<>(records);
      lost.removeIf(surplus::remove);
      if (!lost.isEmpty() || !surplus.isEmpty()) {
        differences.add(
            "%s: %d lost, %d duplicated or changed, such as %s"
                .formatted(
                    kind, lost.size(), surplus.size(), (lost.isEmpty() ? surplus : lost).get(0)));
      }
      counts.add(records.size() + " " + kind);
    });
    if (!differences.isEmpty()) {
      throw new IllegalStateException("old " + String.join("; old ", differences));
    }
    return counts.toString();
  }

  private Map<String, List<String>> read() {
    Map<String, List<String>> records = new LinkedHashMap<>();
    Waits.retry(
        "the old data can be read",
        () -> {
          records.put("accounts", rows("name, password, followers FROM users WHERE name"));
          records.put("posts", rows("author, id, body, image FROM posts WHERE author"));
          records.put("follows", rows("follower, followee FROM following WHERE follower"));
          records.put("followers", rows("followee, follower FROM followers WHERE followee"));
          Images stored = new Images(store, (hash, uploader) -> true, timeouts);
          records.put("images", images.stream().filter(stored::isIntact).toList());
        });
    records.put("timelines", timelines());
    return records;
  }

  /** Queries by shard key, so that a row on the wrong shard counts as lost. */
  private List<String> rows(String selection) throws SQLException {
    Sql.Row<String> asText =
        row -> {
          StringJoiner values = new StringJoiner(" ");
          for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
            values.add(row.getString(column));
          }
          return values.toString();
        };
    return shards.get().query("SELECT " + selection + " = ANY(?)", asText, users());
  }

  private List<String> timelines() {
    SiblingBucket<String, Timeline> bucket =
        store.siblingBucket("timelines", String.class, Timeline.class);
    // A timeline is a set, so a repeated push is not a duplicate.
    Set<String> entries = new LinkedHashSet<>();
    for (String reader : readers) {
      Waits.retry(
          "the timeline of " + reader + " can be read",
          () ->
              bucket
                  .get(reader)
                  .values()
                  .forEach(sibling ->
                      sibling.posts().forEach(post -> entries.add(reader + " " + post.id()))));
    }
    return List.copyOf(entries);
  }

  private List<String> users() {
    return Stream.concat(authors.stream(), readers.stream()).toList();
  }
}
