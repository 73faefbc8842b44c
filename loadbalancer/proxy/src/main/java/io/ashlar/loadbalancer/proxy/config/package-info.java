/**
 * The configuration file: its options, its validation, and the differences between two versions.
 */
@NullMarked
package io.ashlar.loadbalancer.proxy.config;

import org.jspecify.annotations.NullMarked;
