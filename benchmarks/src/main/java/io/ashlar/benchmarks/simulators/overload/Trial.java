package io.ashlar.benchmarks.simulators.overload;

/**
 * One of several simulated clients.
 *
 * @param name its description
 * @param run its result
 */
record Trial(String name, OverloadRun run) {}
