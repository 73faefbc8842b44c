package io.ashlar.loadbalancer.hash;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;

/**
 * The ring that clients of memcached use, for callers that must find the same servers. Each server
 * has 160 points of 32 bits, taken from MD5 digests, and keys are hashed with MD5, too. Results are
 * equal to those of spymemcached's {@code KetamaNodeLocator}. For any other purpose use {@link
 * HashRing#of}: its lookup needs no MD5, and weights move no other keys.
 *
 * <pre>{@code
 * HashRing<Server> ring = Ketama.ring(servers); // ids as "10.0.0.1:11211"
 * Server server = ring.owner(Ketama.hash("user:42"));
 * }</pre>
 *
 * <p>R. Jones, <i>libketama: a consistent hashing algorithm for memcache clients</i> (2007).
 */
public final class Ketama {
  private static final int DIGESTS = 40;
  private static final int POINTS_PER_DIGEST = 4;

  private Ketama() {}

  /**
   * Creates a ring in which keys are looked up by {@link #hash}.
   *
   * @param members at least one, with distinct ids; an id is the text that the other clients hash,
   *     usually {@code host:port}. If points of two servers are equal, which happens among
   *     thousands, the server listed later owns the position
   * @param <T> type of the members' values
   * @return the ring; with different weights, the points of a member depend on the sum of all
   *     weights, so a few keys move between other members when one joins or leaves
   * @throws IllegalArgumentException if there is no member, an id appears twice, or the share of a
   *     member is so small that it would have no points
   */
  public static <T> HashRing<T> ring(Collection<KeyOwner<T>> members) {
    List<KeyOwner<T>> checked = KeyOwners.checked(members);
    double totalWeight = checked.stream().mapToDouble(KeyOwner::weight).sum();
    boolean alike = checked.stream().mapToDouble(KeyOwner::weight).distinct().count() == 1;
    int[] digests = new int[checked.size()];
    long total = 0;
    for (int i = 0; i < digests.length; i++) {
      KeyOwner<T> member = checked.get(i);
      digests[i] = alike ? DIGESTS : digests(member.weight(), totalWeight, digests.length);
      if (digests[i] == 0 && member.weight() > 0) {
        throw new IllegalArgumentException(
            "weight="
                + member.weight()
                + " of "
                + member.id()
                + " is too small compared with the others");
      }
      total += (long) digests[i] * POINTS_PER_DIGEST;
    }
    long[] points = new long[HashRing.checkedTotal(total)];
    int[] owners = new int[points.length];
    int next = 0;
    for (int index = digests.length - 1; index >= 0; index--) {
      for (int i = 0; i < digests[index]; i++) {
        byte[] digest = md5(checked.get(index).id() + "-" + i);
        for (int word = 0; word < POINTS_PER_DIGEST; word++) {
          points[next] = highWord(digest, 4 * word);
          owners[next++] = index;
        }
      }
    }
    return new HashRing<>(checked, points, owners, null);
  }

  /**
   * Returns the number of digests of a server among others with different weights. It is computed
   * in single precision, as in the other clients, where 39.999996 becomes 39.
   */
  private static int digests(double weight, double totalWeight, int members) {
    return (int) ((float) weight / (float) totalWeight * DIGESTS * members);
  }

  /**
   * Returns the position of a key on such a ring.
   *
   * @param key the key
   * @return 32 bits of its MD5 digest, as the highest 32 of 64 bits
   */
  public static long hash(String key) {
    return highWord(md5(key), 0);
  }

  private static long highWord(byte[] digest, int from) {
    long word = 0;
    for (int i = from + 3; i >= from; i--) {
      word = word << 8 | (digest[i] & 0xff);
    }
    return word << 32;
  }

  private static byte[] md5(String text) {
    try {
      return MessageDigest.getInstance("MD5").digest(text.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK must have MD5", e);
    }
  }
}
