package io.ashlar.examples.shop.launch;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.ashlar.examples.shop.platform.Tokens;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Signs tokens with the key in the shop's database, for load tests: 10,000 real logins would spend
 * a quarter of an hour on hashing passwords. The tokens last for an hour. Thread-safe.
 */
public final class TestTokens {
  private final URI issuer;
  private final JWSHeader header;
  private final RSASSASigner signer;

  /** Reads the key from the database of accounts. */
  public TestTokens(URI issuer, String jdbcUrl) {
    this.issuer = issuer;
    try {
      RSAKey key =
          RSAKey.parse(
              Deployment.sql(jdbcUrl)
                  .sql("SELECT jwk FROM signing_key")
                  .query(String.class)
                  .single());
      header = new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build();
      signer = new RSASSASigner(key);
    } catch (ParseException | JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  public String admin() {
    return sign("admin@shop.example", List.of("CUSTOMER", "ADMIN"));
  }

  public String customer(String email) {
    return sign(email, List.of("CUSTOMER"));
  }

  /** {@return the tokens of {@code prefix0@shop.example} and so on} */
  public List<String> customers(String prefix, int count) {
    return IntStream.range(0, count)
        .parallel()
        .mapToObj(i -> customer(prefix + i + "@shop.example"))
        .toList();
  }

  /**
   * Writes the token of an administrator and the tokens of some customers, and returns the file.
   */
  public Path write(int customers, Path file) throws IOException {
    return Files.write(
        file, Stream.concat(Stream.of(admin()), customers("buyer", customers).stream()).toList());
  }

  private String sign(String email, List<String> roles) {
    SignedJWT token =
        new SignedJWT(
            header,
            new JWTClaimsSet.Builder()
                .issuer(issuer.toString())
                .audience(Tokens.AUDIENCE)
                .subject(email)
                .claim(Tokens.ROLES, roles)
                .claim("exp", Instant.now().plus(Duration.ofHours(1)).getEpochSecond())
                .build());
    try {
      token.sign(signer);
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
    return token.serialize();
  }
}
