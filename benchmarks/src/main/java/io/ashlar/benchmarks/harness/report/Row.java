package io.ashlar.benchmarks.harness.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import org.jspecify.annotations.Nullable;

/**
 * One comparison, or one result of ours alone.
 *
 * <p>A comparison has a peer; its {@code ratio}, {@code low}, {@code high}, {@code floor} and
 * {@code target} are ratios, and above 1 ours is better. A row without a peer is a result of ours,
 * with its absolute goal if it has one. Its {@code ratio} is null, and the four others have the
 * unit of the metric.
 *
 * @param suite the suite
 * @param caseName the case
 * @param metric the metric, whose unit is stored with the case
 * @param ours our result, the Hodges-Lehmann estimate over the rounds
 * @param peer the peer's result, estimated in the same way; null if the row is a result of ours
 *     alone
 * @param peerName name of the peer, or null
 * @param peerVersion version of the peer, or null
 * @param ratio how many times better ours is; null without a peer, or if there is no ratio
 * @param low low end of the interval, which has a confidence of 95 % from seven rounds on; null
 *     with fewer than four rounds
 * @param high high end of the interval; null with fewer than four rounds
 * @param floor the value to be reached
 * @param target the desired value
 * @param verdict the verdict as {@link io.ashlar.benchmarks.harness.statistics.Verdict#label()}
 * @param jdk version of the JDK that was measured
 */
@JsonPropertyOrder({
  "suite",
  "case",
  "metric",
  "ours",
  "peer",
  "peerName",
  "peerVersion",
  "ratio",
  "low",
  "high",
  "floor",
  "target",
  "verdict",
  "jdk"
})
public record Row(
    String suite,
    @JsonProperty("case") String caseName,
    String metric,
    double ours,
    @Nullable Double peer,
    @Nullable String peerName,
    @Nullable String peerVersion,
    @Nullable Double ratio,
    @Nullable Double low,
    @Nullable Double high,
    @Nullable Double floor,
    @Nullable Double target,
    String verdict,
    String jdk) {}
