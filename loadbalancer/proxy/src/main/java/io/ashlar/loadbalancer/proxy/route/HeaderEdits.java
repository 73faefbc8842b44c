package io.ashlar.loadbalancer.proxy.route;

import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.Headers;
import java.util.List;
import java.util.Map;

/**
 * The header fields that a route sets or removes in one direction.
 *
 * @param set the new values by name
 * @param dropped the names of all fields that are removed or replaced
 */
public record HeaderEdits(Map<String, Template> set, List<String> dropped) {
  public static final HeaderEdits NONE = new HeaderEdits(Map.of(), List.of());

  /** Returns whether a field of a message is removed or replaced. */
  public boolean drops(Headers headers, int index) {
    return !dropped.isEmpty() && drops(headers.name(index));
  }

  /**
   * Returns whether a name is removed or replaced. Many servers treat underscores and dots as
   * hyphens.
   */
  public boolean drops(String name) {
    if (dropped.isEmpty()) {
      return false;
    }

    for (String other : dropped) {
      if (HeaderName.areSimilar(name, other)) {
        return true;
      }
    }
    return false;
  }

  /** Removes the dropped fields from trailers, because some servers merge them into the headers. */
  public Headers filter(Headers trailers) {
    return trailers.size() == 0 ? trailers : trailers.without(this::drops);
  }

  /** Writes the fields that are set. */
  public void write(HeadBytes out, Template.Values values) {
    if (!set.isEmpty()) {
      set.forEach((name, value) -> out.field(name, value.expand(values)));
    }
  }
}
