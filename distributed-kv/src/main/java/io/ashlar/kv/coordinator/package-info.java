/**
 * The calls of an application, each as rounds of messages to the replicas of its key.
 *
 * <p>The glossary in {@code distributed-kv/docs/design.md} defines terms such as cell, shard and
 * epoch.
 */
@NullMarked
package io.ashlar.kv.coordinator;

import org.jspecify.annotations.NullMarked;
