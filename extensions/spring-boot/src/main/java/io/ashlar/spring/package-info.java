/**
 * The annotations and extension points of the starter. Each subpackage configures one part, which
 * is active only if the application has its module.
 *
 * <p><b>This module is a preview.</b> It is exempt from the compatibility promise, so any minor
 * release may change it.
 */
@NullMarked
package io.ashlar.spring;

import org.jspecify.annotations.NullMarked;
