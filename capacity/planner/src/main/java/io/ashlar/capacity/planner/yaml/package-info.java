/** Parses YAML and keeps the source position of each value for error messages. Not exported. */
@NullMarked
package io.ashlar.capacity.planner.yaml;

import org.jspecify.annotations.NullMarked;
