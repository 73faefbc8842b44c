package io.ashlar.examples.microblog.feed;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.microblog.platform.Mirror;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.raft.map.KeyValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The authors with posts that were not pushed, each with the newest id of those posts. Thread-safe.
 *
 * <p>Readers rely on this record of past decisions, not on the threshold or on follower counts. So
 * both can change at any time without hiding a post, and an author whose posts are pushed again
 * causes no queries once the pulled posts have left the first page. The record is stored in the
 * Raft group, and each instance has a copy.
 */
public final class PulledAuthors {
  /**
   * The authors that a page must pull.
   *
   * @param names sorted
   * @param version changes whenever one of these authors adds a pulled post
   */
  record Selection(List<String> names, long version) {}

  private final Mirror mirror;

  /**
   * Creates the record, which passes a notice to {@code local} whenever this instance's copy
   * changes.
   */
  public PulledAuthors(Mirror mirror, Consumer<Notice> local) {
    this.mirror = mirror;
    mirror.listen(author ->
        local.accept(
            new Notice(
                Notice.Kind.DELIVERED, author, idOf(requireNonNull(mirror.get(author)).value()))));
  }

  void add(PostId post) {
    mirror.update(
        post.author(),
        old -> ByteBuffer.allocate(Long.BYTES).putLong(Math.max(idOf(old), post.id())).array());
  }

  /** Selects the authors with pulled posts whose ids exceed a bound. */
  Selection among(Set<String> authors, long after) {
    List<String> names = new ArrayList<>();
    long version = 0;
    for (String author : authors) {
      KeyValue entry = mirror.get(author);
      if (entry != null && idOf(entry.value()) > after) {
        names.add(author);
        version += entry.revision();
      }
    }
    Collections.sort(names);
    return new Selection(names, version);
  }

  private static long idOf(byte[] value) {
    return value.length == 0 ? 0 : ByteBuffer.wrap(value).getLong();
  }
}
