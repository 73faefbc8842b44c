/** The metadata group, and the decisions of its leader. Calls never wait for either. */
@NullMarked
package io.ashlar.kv.control;

import org.jspecify.annotations.NullMarked;
