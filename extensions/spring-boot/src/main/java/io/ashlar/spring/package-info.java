/**
 * The annotations and extension points of the starter. Each subpackage configures one part, which
 * is active only if the application has its module.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
@NullMarked
package io.ashlar.spring;

import org.jspecify.annotations.NullMarked;
