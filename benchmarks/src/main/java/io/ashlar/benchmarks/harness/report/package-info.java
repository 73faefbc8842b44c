/**
 * The files of a run: {@code results.json} for programs, {@code report.html} and {@code summary.md}
 * for readers, all made from one {@link io.ashlar.benchmarks.harness.report.Results}.
 */
@NullMarked
package io.ashlar.benchmarks.harness.report;

import org.jspecify.annotations.NullMarked;
