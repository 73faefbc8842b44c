package io.ashlar.capacity.cost;

import io.ashlar.capacity.Money;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.reliability.Availability;
import java.util.Optional;

/**
 * Compares one larger machine with several smaller ones for the same load: scaling up with scaling
 * out.
 *
 * <p>Small machines that work together lose throughput because they share resources. This {@code
 * contention} is the alpha of Amdahl's law, and you can estimate it from a load test with {@link
 * io.ashlar.capacity.scalability.ScalabilityAnalysis}. The fleet is down while fewer machines work
 * than the load needs, so spare machines raise the cost but reduce downtime.
 */
public final class ScaleComparison {
  private static final int MAX_MACHINES = 100_000;

  private final Rate load;
  private final Machine large;
  private final Machine small;
  private final ScaleOutOptions sharing;
  private final int needed;

  /**
   * How the small machines work together.
   *
   * @param contention share of the work that they cannot do side by side, at least 0 and below 1
   * @param spares machines beyond those that the load needs
   * @param zone availability of what all machines need, the large one included
   */
  public record ScaleOutOptions(double contention, int spares, Availability zone) {

    /**
     * Creates the description.
     *
     * @param contention share of the work that they cannot do side by side, at least 0 and below 1
     * @param spares machines beyond those that the load needs
     * @param zone availability of what all machines need, the large one included
     * @throws IllegalArgumentException if a value is out of range
     */
    public ScaleOutOptions {
      if (!(contention >= 0 && contention < 1) || spares < 0) {
        throw new IllegalArgumentException(
            "contention="
                + contention
                + ", spares="
                + spares
                + ", must be at least 0, and contention below 1");
      }
    }
  }

  /**
   * One way to carry the load.
   *
   * @param machines how many machines
   * @param throughput the most that they carry together
   * @param monthly price of all of them
   * @param availability fraction of time in which they carry the load
   */
  public record Choice(int machines, Rate throughput, Money monthly, Availability availability) {}

  private ScaleComparison(Rate load, Machine large, Machine small, ScaleOutOptions sharing) {
    this.load = load;
    this.large = large;
    this.small = small;
    this.sharing = sharing;
    this.needed = machinesFor(load);
  }

  /**
   * Compares two kinds of machines.
   *
   * @param load load at the peak
   * @param large a machine that carries the load alone
   * @param small a machine of which several are needed
   * @param sharing how the small ones work together
   * @return the comparison
   * @throws IllegalArgumentException if the large machine does not carry the load, no number of
   *     small ones does, or their prices have different currencies
   */
  public static ScaleComparison of(
      Rate load, Machine large, Machine small, ScaleOutOptions sharing) {
    if (load.compareTo(large.limit()) > 0) {
      throw new IllegalArgumentException(
          "load=" + load + ", exceeds the " + large.limit() + " of the one large machine");
    }
    if (!large.monthly().currency().equals(small.monthly().currency())) {
      throw new IllegalArgumentException(
          "large="
              + large.monthly()
              + ", small="
              + small.monthly()
              + ", must have one currency; convert one price first");
    }
    return new ScaleComparison(load, large, small, sharing);
  }

  /** {@return the choice of scaling up: the large machine} */
  public Choice up() {
    Availability availability = Availability.atLeast(1, 1, large.availability(), sharing.zone());
    return new Choice(1, large.limit(), large.monthly(), availability);
  }

  /** {@return the choice of scaling out: the small machines, spares included} */
  public Choice out() {
    int machines = needed + sharing.spares();
    return new Choice(
        machines,
        throughput(machines),
        small.monthly().times(machines),
        Availability.atLeast(needed, machines, small.availability(), sharing.zone()));
  }

  /**
   * {@return the load up to which the small machines cost no more than the large one; empty if the
   * large machine is cheaper at any load}
   */
  public Optional<Rate> breakEven() {
    int affordable = (int) large.monthly().dividedBy(small.monthly()) - sharing.spares();
    if (affordable < 1) {
      return Optional.empty();
    }
    Rate carried = throughput(affordable);
    return Optional.of(carried.compareTo(large.limit()) > 0 ? large.limit() : carried);
  }

  private int machinesFor(Rate wanted) {
    for (int machines = 1; machines <= MAX_MACHINES; machines++) {
      // The same tolerance as that of Fleet: no load is known to nine digits.
      if (throughput(machines).perSecond() >= wanted.perSecond() * (1 - 1e-9)) {
        return machines;
      }
    }
    throw new IllegalArgumentException(
        "load="
            + load
            + ", not carried by any number of machines of "
            + small.limit()
            + " with contention="
            + sharing.contention()
            + ": together they reach at most "
            + throughput(MAX_MACHINES));
  }

  private Rate throughput(int machines) {
    return small.limit().times(machines / (1 + sharing.contention() * (machines - 1)));
  }
}
