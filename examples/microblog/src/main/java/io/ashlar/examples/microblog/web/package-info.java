/** The pages and the JSON API. */
@NullMarked
package io.ashlar.examples.microblog.web;

import org.jspecify.annotations.NullMarked;
