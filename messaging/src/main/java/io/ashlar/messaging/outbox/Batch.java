package io.ashlar.messaging.outbox;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.format.EnvelopeFormat;
import io.ashlar.messaging.format.Sequence;
import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Consecutive numbered messages of one bucket, ready to be sent. */
record Batch(Sequence first, List<Envelope> envelopes) {
  static final String COLUMNS =
      "topic, bucket, epoch, first_number, coalesce(after_epoch, epoch) AS after_epoch,"
          + " after_number, coalesce(after_at, numbered_at) AS after_at, inherited, numbered_at,"
          + " envelopes";

  /** Reads the {@link #COLUMNS} of a row, and adds the sequence header to each message. */
  static Batch read(ResultSet row) throws SQLException {
    Sequence first =
        new Sequence(
            row.getString("topic"),
            row.getInt("bucket"),
            Sql.uuid(row, "epoch"),
            row.getLong("first_number"),
            Sql.uuid(row, "after_epoch"),
            row.getLong("after_number"),
            Sql.instant(row, "after_at").toEpochMilli(),
            row.getBoolean("inherited"));
    long numberedMillis = Sql.instant(row, "numbered_at").toEpochMilli();
    ByteBuffer stored = ByteBuffer.wrap(row.getBytes("envelopes"));
    List<Envelope> envelopes = new ArrayList<>();
    for (Sequence next = first; stored.hasRemaining(); next = next.next(numberedMillis)) {
      Envelope envelope = EnvelopeFormat.decode(stored);
      Map<String, String> headers = new HashMap<>(envelope.headers());
      headers.put(Sequence.HEADER, next.toHeader());
      envelopes.add(new Envelope(envelope.key(), headers, envelope.payload()));
    }
    return new Batch(first, envelopes);
  }

  long lastNumber() {
    return first.number() + envelopes.size() - 1;
  }
}
