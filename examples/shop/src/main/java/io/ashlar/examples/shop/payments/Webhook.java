package io.ashlar.examples.shop.payments;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.KeyLengthException;
import com.nimbusds.jose.crypto.DirectDecrypter;
import com.nimbusds.jwt.EncryptedJWT;
import io.ashlar.examples.shop.platform.Problems;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * Receives the provider's message that a transfer has arrived. Anyone can call this address, so the
 * message must prove its origin.
 *
 * <ul>
 *   <li>An HMAC over time, nonce and body proves the sender.
 *   <li>The nonce is stored in the transaction that settles the payment, so a recorded message
 *       cannot be replayed.
 *   <li>Old messages are rejected by their time, so a nonce need not be stored for long.
 *   <li>The body is a JWE, so proxies and their logs cannot read it.
 * </ul>
 */
@RestController
class Webhook {
  private static final Duration TOLERANCE = Duration.ofMinutes(5);
  private static final int MAX_BODY_BYTES = 16 << 10;

  private final Ledger ledger;
  private final JdbcClient jdbc;
  private final TransactionTemplate transactions;
  private final SecretKeySpec signingKey;
  private final DirectDecrypter decrypter;

  Webhook(
      Ledger ledger,
      JdbcClient jdbc,
      TransactionTemplate transactions,
      PaymentsPart.Provider provider)
      throws KeyLengthException {
    this.ledger = ledger;
    this.jdbc = jdbc;
    this.transactions = transactions;
    signingKey = new SecretKeySpec(provider.signingSecret().getBytes(UTF_8), "HmacSHA256");
    decrypter = new DirectDecrypter(Base64.getDecoder().decode(provider.encryptionKey()));
  }

  @PostMapping("/webhooks/payments")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void receive(
      @RequestHeader("Webhook-Time") long time,
      @RequestHeader("Webhook-Nonce") UUID nonce,
      @RequestHeader("Webhook-Signature") String signature,
      InputStream stream)
      throws IOException, GeneralSecurityException {
    String body = new String(stream.readNBytes(MAX_BODY_BYTES), UTF_8);
    if (!isAuthentic(time + "." + nonce + "." + body, signature)) {
      throw Problems.of(HttpStatus.UNAUTHORIZED, "The signature is wrong.");
    }
    if (Math.abs(Instant.now().getEpochSecond() - time) > TOLERANCE.toSeconds()) {
      throw Problems.of(HttpStatus.UNAUTHORIZED, "The time differs by more than five minutes.");
    }
    String orderId = decrypt(body);
    transactions.executeWithoutResult(transaction -> {
      String remember = "INSERT INTO webhook_nonce (nonce) VALUES (?) ON CONFLICT DO NOTHING";
      if (jdbc.sql(remember).param(nonce).update() == 0) {
        throw Problems.of(HttpStatus.CONFLICT, "This message was already received.");
      }
      ledger.settle(orderId);
    });
  }

  private boolean isAuthentic(String message, String signature) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(signingKey.getAlgorithm());
    mac.init(signingKey);
    String expected = HexFormat.of().formatHex(mac.doFinal(message.getBytes(UTF_8)));
    // In constant time: equals() would reveal how many characters of a guess are right.
    return MessageDigest.isEqual(expected.getBytes(UTF_8), signature.getBytes(UTF_8));
  }

  private String decrypt(String body) {
    try {
      EncryptedJWT message = EncryptedJWT.parse(body);
      message.decrypt(decrypter);
      return message.getJWTClaimsSet().getSubject();
    } catch (ParseException | JOSEException e) {
      throw Problems.of(HttpStatus.BAD_REQUEST, "The body cannot be decrypted.");
    }
  }

  @Scheduled(cron = "@hourly")
  void purge() {
    jdbc.sql("DELETE FROM webhook_nonce WHERE received < now() - interval '1 hour'").update();
  }
}
