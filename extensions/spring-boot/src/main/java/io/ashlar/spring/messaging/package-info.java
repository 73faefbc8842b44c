/** The outbox in Spring's transactions, and annotated handlers. */
@NullMarked
package io.ashlar.spring.messaging;

import org.jspecify.annotations.NullMarked;
