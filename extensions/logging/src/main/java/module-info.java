/**
 * JSON logs for Logback in the Elastic Common Schema.
 *
 * <p>The application supplies Logback.
 *
 * <p><b>This module is a preview.</b> It is exempt from the compatibility promise, so any minor
 * release may change it.
 */
module io.ashlar.logging {
  requires org.slf4j;
  requires static ch.qos.logback.classic;
  requires static ch.qos.logback.core;
  requires static org.jspecify;

  exports io.ashlar.logging;

  // Logback finds json-file.xml and json-console.xml only in a package that is open to all.
  opens io.ashlar.logging;
}
