/** The record of requests: the access log, causes of errors, and counters. */
@NullMarked
package io.ashlar.loadbalancer.proxy.log;

import org.jspecify.annotations.NullMarked;
