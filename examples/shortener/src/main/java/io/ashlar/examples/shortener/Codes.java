package io.ashlar.examples.shortener;

import io.ashlar.coordination.SnowflakeId;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Instant;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * Converts ids to codes and back.
 *
 * <p>Ids are unique without a lookup, but consecutive: one id would reveal its neighbours. A block
 * cipher with blocks of 64 bits is a secret permutation of all ids, so the results are still unique
 * and appear random. Eleven digits in base 62 hold 64 bits. Thread-safe.
 */
final class Codes {
  static final int LENGTH = 11;

  /**
   * The highest worker number. Because only a few worker numbers are valid, most random codes can
   * be rejected without a lookup.
   */
  static final int MAX_WORKER = 31;

  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

  private final Cipher forward;
  private final Cipher backward;

  /** Creates the permutation for a secret key of 16 bytes. */
  Codes(byte[] key) {
    forward = cipher(Cipher.ENCRYPT_MODE, key);
    backward = cipher(Cipher.DECRYPT_MODE, key);
  }

  @SuppressWarnings("InsecureCryptoUsage") // One block is permuted; no message is encrypted.
  private static Cipher cipher(int mode, byte[] key) {
    try {
      Cipher cipher = Cipher.getInstance("Blowfish/ECB/NoPadding");
      cipher.init(mode, new SecretKeySpec(key, "Blowfish"));
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no Blowfish cipher", e);
    }
  }

  String encode(long id) {
    long rest = permute(forward, id);
    char[] code = new char[LENGTH];
    for (int i = LENGTH - 1; i >= 0; i--) {
      code[i] = DIGITS.charAt((int) Long.remainderUnsigned(rest, DIGITS.length()));
      rest = Long.divideUnsigned(rest, DIGITS.length());
    }
    return new String(code);
  }

  /** Returns the id of a code, or a negative number if no id has this code. */
  long decode(String code) {
    if (code.length() != LENGTH) {
      return -1;
    }
    long number = 0;
    for (int i = 0; i < LENGTH; i++) {
      int digit = DIGITS.indexOf(code.charAt(i));
      // -1L is the largest unsigned long. Above max, the next step would overflow 64 bits.
      long max = Long.divideUnsigned(-1L - digit, DIGITS.length());
      if (digit < 0 || Long.compareUnsigned(number, max) > 0) {
        return -1;
      }
      number = number * DIGITS.length() + digit;
    }
    return permute(backward, number);
  }

  /**
   * Returns false if no instance can have issued a code, which holds for 179 of 180 random ones.
   * Unlike a Bloom filter, this needs no state that the instances would have to share.
   */
  boolean mightExist(String code) {
    long id = decode(code);
    return id > 0 && SnowflakeId.parse(id, Instant.EPOCH).worker() <= MAX_WORKER;
  }

  private synchronized long permute(Cipher cipher, long value) {
    byte[] block = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    return ByteBuffer.wrap(cipher.update(block)).getLong();
  }
}
