package io.ashlar.benchmarks.harness.report;

import java.util.List;

/**
 * The environment of a run: everything that may explain a result, but no name of a machine or a
 * person.
 *
 * @param processor model of the processor
 * @param cores number of processors that the JVM may use
 * @param memoryMiB memory of the machine
 * @param kernel name and release of the system
 * @param virtualisation {@code none}, {@code hypervisor}, or {@code unknown}
 * @param governor frequency governor, or {@code unknown}
 * @param loadAverage average number of runnable processes in the minute before the run; -1 if
 *     unknown
 * @param jdk version of the JDK that was measured
 * @param jdkVendor its vendor
 * @param jvmFlags flags of every measured JVM
 * @param commit commit that was measured, or {@code unknown}
 * @param dirty whether the working tree had uncommitted changes
 */
public record Environment(
    String processor,
    int cores,
    long memoryMiB,
    String kernel,
    String virtualisation,
    String governor,
    double loadAverage,
    String jdk,
    String jdkVendor,
    List<String> jvmFlags,
    String commit,
    boolean dirty) {

  public Environment {
    jvmFlags = List.copyOf(jvmFlags);
  }
}
