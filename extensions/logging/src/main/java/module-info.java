/**
 * JSON logs for Logback in the Elastic Common Schema.
 *
 * <p>The application supplies Logback.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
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
