/** Tracing of remote calls and messages. */
@NullMarked
package io.ashlar.spring.observability;

import org.jspecify.annotations.NullMarked;
