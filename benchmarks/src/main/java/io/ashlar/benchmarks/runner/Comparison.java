package io.ashlar.benchmarks.runner;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * One row of the results: Ashlar and one peer in one case. A ratio above 1 is in Ashlar's favor.
 *
 * @param peer the peer's title, or an empty string if the case has none
 * @param ours Ashlar's median, rounded to the digits that are printed
 * @param theirs the peer's median, rounded in the same way
 * @param lowestRatio the lowest ratio of a single round
 * @param highestRatio the highest ratio of a single round
 * @param noise by how much the medians of Ashlar's two runs differ, such as 0.05 for 5%
 * @param origin the number of rounds, the JDK, the commit, the processor and the disk
 * @param peerVersion empty if the peer has no version of its own, or it was not recorded
 */
record Comparison(
    String name,
    String label,
    String variant,
    String peer,
    String unit,
    double ours,
    double theirs,
    double lowestRatio,
    double highestRatio,
    double noise,
    String origin,
    String peerVersion) {
  static final double MAX_NOISE = 0.15;
  private static final Pattern SIZE = Pattern.compile("(\\w+)=(\\d+)");

  /** Compares scores of one variant. Each list has one score for each round. */
  static Comparison of(
      BenchmarkCase measured,
      List<Score> ours,
      List<Score> oursAgain,
      String peer,
      List<Score> theirs,
      String origin) {
    String unit = ours.get(0).unit();
    DoubleSummaryStatistics ratios =
        IntStream.range(0, ours.size())
            .mapToDouble(round -> ratio(unit, ours.get(round).value(), theirs.get(round).value()))
            .summaryStatistics();
    double repeated = median(ours) / median(oursAgain);
    return new Comparison(
        measured.name(),
        measured.label(),
        ours.get(0).variant(),
        peer,
        unit,
        round(median(ours)),
        round(median(theirs)),
        round(ratios.getMin()),
        round(ratios.getMax()),
        round(Math.max(repeated, 1 / repeated) - 1),
        origin,
        /* peerVersion= */ "");
  }

  Comparison withPeerVersion(String version) {
    return new Comparison(
        name,
        label,
        variant,
        peer,
        unit,
        ours,
        theirs,
        lowestRatio,
        highestRatio,
        noise,
        origin,
        version);
  }

  /** Returns the ratio of the rounded medians, so that it agrees with the printed numbers. */
  double ratio() {
    return ratio(unit, ours, theirs);
  }

  private static double ratio(String unit, double ours, double theirs) {
    return unit.endsWith("/s") ? ours / theirs : theirs / ours;
  }

  boolean hasPeer() {
    return !peer.isEmpty();
  }

  /** A physical limit or a baseline explains a result, but a user cannot choose it instead. */
  boolean hasCompetitor() {
    return hasPeer() && !peer.endsWith("(physical limit)") && !peer.endsWith("(baseline)");
  }

  /** Returns the peer's title without the remark that it is no competitor. */
  String peerName() {
    return peer.replaceFirst(" \\((physical limit|baseline)\\)$", "");
  }

  /**
   * Returns the name by which a README refers to this case and variant, such as {@code cache/hit},
   * {@code kv/get:p50} or {@code rpc/size:bytes=1024:p50}.
   */
  String reference() {
    return (name + " " + variant.replace("(closed loop)", "")).strip().replace(' ', ':');
  }

  /** Returns whether this is a high percentile or a maximum, which a few slow calls decide. */
  boolean isTailLatency() {
    return variant.contains("p99") || variant.contains("maximum");
  }

  String suite() {
    return name.substring(0, name.indexOf('/'));
  }

  /** Returns whether each side has won at least one round. */
  boolean isInconclusive() {
    return lowestRatio <= 1 && highestRatio >= 1;
  }

  /** Returns whether a competitor has won every round. */
  boolean isConclusiveLoss() {
    return hasCompetitor() && highestRatio < 1;
  }

  boolean isNoisy() {
    return noise > MAX_NOISE;
  }

  /** Returns the label and the variant in plain words: {@code keys=1000} becomes "1,000 keys". */
  String fullLabel() {
    if (variant.isEmpty()) {
      return label;
    }
    String inWords =
        SIZE.matcher(variant)
            .replaceAll(size ->
                String.format(Locale.US, "%,d %s,", Long.parseLong(size.group(2)), size.group(1)));
    return label
        + ", "
        + inWords
            .replace("p50", "median")
            .replaceFirst("^(cold|warm)$", "$1 JVM")
            .replaceFirst(",$", "");
  }

  private static double median(List<Score> scores) {
    double[] sorted = scores.stream().mapToDouble(Score::value).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  /** Rounds to three significant digits. */
  static double round(double value) {
    return BigDecimal.valueOf(value).round(new MathContext(3)).doubleValue();
  }
}
