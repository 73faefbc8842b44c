/** The rule for names, which Raft and the key-value store share with this module. */
@NullMarked
package io.ashlar.network.name;

import org.jspecify.annotations.NullMarked;
