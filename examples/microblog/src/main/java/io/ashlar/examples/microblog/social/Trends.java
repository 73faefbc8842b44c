package io.ashlar.examples.microblog.social;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.examples.microblog.platform.Mirror;
import io.ashlar.raft.map.KeyValue;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The most frequent hashtags. The leader counts them, and all instances read its result. */
public final class Trends {
  /** Thai needs the combining marks, and Persian the non-joiner. */
  private static final String TAG = "(?<![\\w&])#[\\p{L}\\p{M}\\p{N}_\\x{200c}]{1,40}";

  private static final String URL_CHARACTER = "[^\\s<>\"()\\[\\]]";

  /**
   * Balanced brackets belong to a URL. An unbalanced bracket, like trailing punctuation, belongs to
   * the sentence.
   */
  private static final String URL =
      "https?://(?:%1$s|\\(%1$s*\\)|\\[%1$s*])+(?<![.,;:!?'])".formatted(URL_CHARACTER);

  /** A URL, a hashtag or a mention. A URL consumes its own {@code #} and {@code @}. */
  public static final Pattern LINK = Pattern.compile(URL + "|" + TAG + "|(?<!\\w)@\\w{3,20}\\b");

  private static final String KEY = "tags";

  private final Posts posts;
  private final Mirror shared;

  /** Creates the trends, which are stored in the Raft group. */
  public Trends(Posts posts, Mirror shared) {
    this.posts = posts;
    this.shared = shared;
  }

  /** {@return up to six tags without their {@code #}, the most frequent first} */
  public List<String> tags() {
    KeyValue entry = shared.get(KEY);
    return entry == null ? List.of() : new String(entry.value(), UTF_8).lines().toList();
  }

  /**
   * Counts the tags of the newest posts. No fencing is needed: if a former leader writes a stale
   * result, the next refresh overwrites it.
   */
  public void refresh() throws SQLException {
    Map<String, Long> counts =
        posts.search("", Long.MAX_VALUE, 300).stream()
            .flatMap(post -> LINK.matcher(post.text()).results())
            .filter(link -> link.group().startsWith("#"))
            .map(tag -> tag.group().substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.groupingBy(tag -> tag, TreeMap::new, Collectors.counting()));
    List<String> top =
        counts.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(6)
            .map(Map.Entry::getKey)
            .toList();
    if (!top.equals(tags())) {
      shared.update(KEY, old -> String.join("\n", top).getBytes(UTF_8));
    }
  }
}
