/** Connects logs and traces to Spring Boot's actuator. */
@NullMarked
package io.ashlar.spring.observability;

import org.jspecify.annotations.NullMarked;
