/**
 * Health checks, and statistics of calls that detect failing endpoints.
 *
 * <p>They do not depend on the balancer, which uses their results.
 *
 * <p>The rules for outliers are similar to those of Envoy. The accrual failure detector follows N.
 * Hayashibara and others, <i>The φ accrual failure detector</i>, SRDS 2004.
 */
@NullMarked
package io.ashlar.loadbalancer.health;

import org.jspecify.annotations.NullMarked;
