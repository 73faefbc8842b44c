/** The calls of an application, each as rounds of messages to the replicas of its key. */
@NullMarked
package io.ashlar.kv.coordinator;

import org.jspecify.annotations.NullMarked;
