package io.ashlar.spring.cloud;

import org.junit.jupiter.api.Tag;

/** Gateway MVC on Tomcat. */
@Tag("long")
class ServletGatewayTest extends GatewayContract {
  @Override
  CloudApplication start(String... properties) {
    return CloudApplication.servlet(properties);
  }
}
