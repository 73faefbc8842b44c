package io.ashlar.examples.shop.standin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.crypto.DirectEncrypter;
import com.nimbusds.jwt.EncryptedJWT;
import com.nimbusds.jwt.JWTClaimsSet;
import java.net.URI;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A webhook as it crosses the network: encrypted, and then signed. */
public record Delivery(long time, String nonce, String signature, String body) {
  static Delivery of(String orderId, Instant time, String signingSecret, byte[] encryptionKey) {
    try {
      EncryptedJWT message =
          new EncryptedJWT(
              new JWEHeader(JWEAlgorithm.DIR, EncryptionMethod.A256GCM),
              new JWTClaimsSet.Builder().subject(orderId).build());
      message.encrypt(new DirectEncrypter(encryptionKey));
      String body = message.serialize();
      String nonce = UUID.randomUUID().toString();
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(signingSecret.getBytes(UTF_8), "HmacSHA256"));
      byte[] signature =
          mac.doFinal((time.getEpochSecond() + "." + nonce + "." + body).getBytes(UTF_8));
      return new Delivery(time.getEpochSecond(), nonce, HexFormat.of().formatHex(signature), body);
    } catch (JOSEException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** {@return the request that delivers this message to a shop} */
  public HttpRequest.Builder to(URI shop) {
    return HttpRequest.newBuilder(shop.resolve("/webhooks/payments"))
        .header("Content-Type", "application/jose")
        .header("Webhook-Time", Long.toString(time))
        .header("Webhook-Nonce", nonce)
        .header("Webhook-Signature", signature)
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }
}
