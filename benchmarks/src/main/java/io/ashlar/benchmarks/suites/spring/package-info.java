/** The cost of annotations in a Spring Boot application. */
@NullMarked
package io.ashlar.benchmarks.suites.spring;

import org.jspecify.annotations.NullMarked;
