/** Shared support classes that turn properties into objects. Not meant for applications. */
@NullMarked
package io.ashlar.spring.config;

import org.jspecify.annotations.NullMarked;
