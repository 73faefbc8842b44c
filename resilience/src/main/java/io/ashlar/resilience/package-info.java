/**
 * The types that all guards share.
 *
 * <p>{@link io.ashlar.resilience.Guard} is the interface of every mechanism. Choose the package by
 * what you need: {@code limiter} limits how often calls are made, {@code bulkhead} how many run
 * concurrently, {@code timeout} how long they take; {@code breaker} stops calls to a failing
 * service, {@code retry} repeats failed calls and hedges slow ones, and {@code pipeline} combines
 * several guards and adds a fallback. Each of them works alone, without a registry, a scheduler or
 * a thread of your own.
 *
 * <p>Time is measured by a ticker, a {@link java.util.function.LongSupplier} of nanoseconds like
 * {@link System#nanoTime}. Every mechanism accepts one, so that its tests run in virtual time. A
 * ticker or a random generator must not throw. If it does, a guard may lose a permit or leave a
 * future incomplete.
 */
@NullMarked
package io.ashlar.resilience;

import org.jspecify.annotations.NullMarked;
