/**
 * The types that all packages share: the {@link io.ashlar.messaging.Bus}, messages, serializers and
 * exceptions.
 */
@NullMarked
package io.ashlar.messaging;

import org.jspecify.annotations.NullMarked;
