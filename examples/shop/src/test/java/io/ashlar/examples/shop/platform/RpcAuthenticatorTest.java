package io.ashlar.examples.shop.platform;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.security.oauth2.jwt.Jwt;

class RpcAuthenticatorTest {
  interface Unlisted {
    String read();
  }

  @Test
  void methodThatIsNotListedIsDeniedToEveryScope() {
    Jwt token =
        Jwt.withTokenValue("valid")
            .header("alg", "RS256")
            .subject("orders")
            .claim("scope", "stock payments")
            .expiresAt(Instant.MAX)
            .build();
    Metadata credentials = Metadata.empty().with("authorization", "Bearer valid");

    try (RpcServer server =
            RpcServer.builder()
                .authenticator(new RpcAuthenticator(text -> token))
                .service(Unlisted.class, () -> "secret")
                .build();
        RpcClient client = RpcClient.builder().address("localhost", server.port()).build()) {
      assertThatThrownBy(() -> credentials.call(client.service(Unlisted.class)::read))
          .hasMessageContainingAll("PERMISSION_DENIED", "open to no caller");
    }
  }
}
