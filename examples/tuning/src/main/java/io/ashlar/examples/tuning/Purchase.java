package io.ashlar.examples.tuning;

import java.time.LocalDate;

/** A line of a customer's history. */
record Purchase(LocalDate day, String product, int cents) {}
