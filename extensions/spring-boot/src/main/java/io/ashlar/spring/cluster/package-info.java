/** Makes the instances of an application a Raft group. */
@NullMarked
package io.ashlar.spring.cluster;

import org.jspecify.annotations.NullMarked;
