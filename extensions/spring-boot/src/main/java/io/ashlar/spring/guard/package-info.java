/**
 * The pipelines that {@code ashlar.guards} configures, and the proxies behind {@link
 * io.ashlar.spring.Guarded}.
 */
@NullMarked
package io.ashlar.spring.guard;

import org.jspecify.annotations.NullMarked;
