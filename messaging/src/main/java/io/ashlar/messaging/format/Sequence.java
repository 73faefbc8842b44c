package io.ashlar.messaging.format;

import java.util.UUID;

/**
 * The header that gives a message its place in a bucket. Each message names its predecessor, so the
 * chain is unbroken across epochs, too.
 *
 * @param topic the topic for which the number counts; a copy in another topic is a foreign message
 * @param number from 1 in each epoch
 * @param afterEpoch the epoch of the predecessor
 * @param afterNumber the number of the predecessor; 0 for the first message ever
 * @param afterMillis when the predecessor was numbered
 * @param isInherited whether the row may be older than the epoch. After a restore, such a row may
 *     already have been sent under another number
 */
public record Sequence(
    String topic,
    int bucket,
    UUID epoch,
    long number,
    UUID afterEpoch,
    long afterNumber,
    long afterMillis,
    boolean isInherited) {

  /** The name of the header. */
  public static final String HEADER = "ashlar-sequence";

  private static final String VERSION = "1";

  /** Returns the sequence of the next message of the same batch, which was numbered at a time. */
  public Sequence next(long numberedMillis) {
    return new Sequence(
        topic, bucket, epoch, number + 1, epoch, number, numberedMillis, isInherited);
  }

  public String toHeader() {
    String header =
        VERSION
            + " "
            + topic
            + " "
            + bucket
            + " "
            + epoch
            + " "
            + number
            + " "
            + afterMillis
            + (isInherited ? " i" : " -");
    return afterEpoch.equals(epoch) ? header : header + " " + afterEpoch + " " + afterNumber;
  }

  /**
   * Parses a header.
   *
   * @throws IllegalArgumentException if it is malformed or of a newer version
   */
  public static Sequence parse(String header) {
    String[] fields = header.split(" ", -1);
    boolean beginsEpoch = fields.length == 9;
    if (!fields[0].equals(VERSION) || (fields.length != 7 && !beginsEpoch)) {
      throw new IllegalArgumentException(HEADER + "=\"" + header + "\" is not of version 1");
    }
    UUID epoch = UUID.fromString(fields[3]);
    long number = Long.parseLong(fields[4]);
    return new Sequence(
        fields[1],
        Byte.parseByte(fields[2]),
        epoch,
        number,
        beginsEpoch ? UUID.fromString(fields[7]) : epoch,
        beginsEpoch ? Long.parseLong(fields[8]) : number - 1,
        Long.parseLong(fields[5]),
        fields[6].equals("i"));
  }
}
