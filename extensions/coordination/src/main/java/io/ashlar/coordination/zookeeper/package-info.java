/** Locks and ids on ZooKeeper, through Apache Curator. */
@NullMarked
package io.ashlar.coordination.zookeeper;

import org.jspecify.annotations.NullMarked;
