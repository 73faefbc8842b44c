package io.ashlar.testkit.simulation;

/**
 * A test of a simulated system. It adds nodes, injects faults, runs the simulation and checks the
 * results.
 *
 * <p>A scenario must depend only on the simulation that it receives. It is called once for each
 * seed, and many more times while a failing schedule is reduced, so it must not use mutable static
 * or captured state.
 */
@FunctionalInterface
public interface Scenario {
  /**
   * Runs the test.
   *
   * @param simulation new and empty
   * @throws Exception if the test fails; it may also throw an {@link AssertionError}
   */
  void run(Simulation simulation) throws Exception;
}
