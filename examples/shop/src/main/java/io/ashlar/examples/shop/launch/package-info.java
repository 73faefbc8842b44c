/** Runs the shop and its servers on one machine. In production, an orchestrator does this. */
@NullMarked
package io.ashlar.examples.shop.launch;

import org.jspecify.annotations.NullMarked;
