package io.ashlar.loadbalancer.proxy.route;

import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;

/** The action to take for a request that matches a route. */
public sealed interface Action {
  /**
   * Forwards the request to one of several clusters.
   *
   * @param clusters their names
   * @param weights their shares, in the same order; at least one is above 0
   */
  public record Forward(List<String> clusters, List<Integer> weights) implements Action {
    /** Returns the name of a cluster, with a probability in proportion to its weight. */
    public String sample(RandomGenerator random) {
      if (clusters.size() == 1) {
        return clusters.get(0);
      }
      int rest = random.nextInt(total());
      int index = 0;
      while (rest >= weights.get(index)) {
        rest -= weights.get(index++);
      }
      return clusters.get(index);
    }

    private int total() {
      int total = 0;
      for (int weight : weights) {
        total += weight;
      }
      return total;
    }

    @Override
    public String toString() {
      StringJoiner text = new StringJoiner(", ");
      for (int index = 0; index < clusters.size(); index++) {
        text.add(
            clusters.get(index)
                + (clusters.size() == 1
                    ? ""
                    : String.format(
                        Locale.ROOT, " %.1f %%", 100.0 * weights.get(index) / total())));
      }
      return text.toString();
    }
  }

  /** Redirects the client. */
  public record Redirect(int status, Template location) implements Action {
    @Override
    public String toString() {
      return "redirect " + status;
    }
  }

  /** Sends a fixed response. */
  public record Respond(ResponseHead head, String body) implements Action {
    @Override
    public String toString() {
      return "respond " + head.status();
    }
  }
}
