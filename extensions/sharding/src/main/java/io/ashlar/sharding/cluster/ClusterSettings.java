package io.ashlar.sharding.cluster;

import io.ashlar.sharding.plan.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.sql.DataSource;

/** The options of a sharded data source. Its builder documents them. */
public record ClusterSettings(
    String name,
    Map<String, DataSource> pools,
    Map<String, Rule> rules,
    List<String> functions,
    long maxMergeBytes,
    Duration maxWait,
    LongSupplier ticker) {}
