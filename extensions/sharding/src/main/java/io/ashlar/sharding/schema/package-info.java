/** The declared tables, their keys, and the constraints that shards can enforce. Internal. */
@NullMarked
package io.ashlar.sharding.schema;

import org.jspecify.annotations.NullMarked;
