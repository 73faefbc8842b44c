/** The cost of annotations in a Spring Boot application. */
@NullMarked
package io.ashlar.benchmarks.spring;

import org.jspecify.annotations.NullMarked;
