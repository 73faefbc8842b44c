/** The admin page, metrics and probes. */
@NullMarked
package io.ashlar.loadbalancer.proxy.admin;

import org.jspecify.annotations.NullMarked;
