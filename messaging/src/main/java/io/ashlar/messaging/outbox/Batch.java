package io.ashlar.messaging.outbox;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.format.EnvelopeFormat;
import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Consecutive messages of one bucket, which are always sent together. */
record Batch(long seq, int bucket, List<Envelope> envelopes) {
  static Batch read(ResultSet row) throws SQLException {
    ByteBuffer stored = ByteBuffer.wrap(row.getBytes("envelopes"));
    List<Envelope> envelopes = new ArrayList<>();
    while (stored.hasRemaining()) {
      envelopes.add(EnvelopeFormat.decode(stored));
    }
    return new Batch(row.getLong("seq"), row.getInt("bucket"), envelopes);
  }
}
