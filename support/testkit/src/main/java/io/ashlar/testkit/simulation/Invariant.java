package io.ashlar.testkit.simulation;

import java.util.function.BooleanSupplier;

/**
 * A condition that holds after each event.
 *
 * @param name what it says, for the report
 * @param condition cheap and without side effects
 */
record Invariant(String name, BooleanSupplier condition) {}
