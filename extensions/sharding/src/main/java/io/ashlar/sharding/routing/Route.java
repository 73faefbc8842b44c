package io.ashlar.sharding.routing;

import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Parameters;
import io.ashlar.sharding.plan.Plan;
import io.ashlar.sharding.plan.Scatter;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.List;

/**
 * The shards of one execution.
 *
 * @param buckets those that the statement is fixed to; none if it is scattered or has no key
 */
public record Route(List<String> shards, BitSet buckets, boolean isScattered) {
  /** Applies a plan to parameters and a map, or rejects the execution. */
  public static Route of(Plan plan, Parameters parameters, ShardMap map) throws SQLException {
    if (plan.kind() != Plan.Kind.SHARDED) {
      List<String> shards = plan.kind() == Plan.Kind.HOME ? List.of(map.home()) : map.shards();
      return new Route(shards, new BitSet(), false);
    }
    BitSet buckets = plan.buckets(parameters);
    List<String> shards = map.ownersOf(buckets);
    if (buckets != null && shards.size() == 1) {
      return new Route(shards, buckets, false);
    }
    Scatter scatter = plan.scatter();
    if (scatter == null) {
      throw plan.rejected();
    }
    return new Route(map.ownersOf(scatter.buckets(parameters)), new BitSet(), true);
  }
}
