/**
 * The servers for metrics, traces and logs, and the shipper that feeds them. A deployment would run
 * its own.
 */
@NullMarked
package io.ashlar.examples.shop.observe;

import org.jspecify.annotations.NullMarked;
