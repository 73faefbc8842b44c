package io.ashlar.kafka.streams;

import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.internals.SessionKeySchema;
import org.jspecify.annotations.Nullable;

/** A session store. A binary key consists of the key, the session's end and its start. */
class LsmSessionStore extends LsmSegmentedStore implements SessionStore<Bytes, byte[]> {
  /** Makes Kafka store the headers of each record in its value. */
  static final class WithHeaders extends LsmSessionStore implements HeadersBytesStore {
    WithHeaders(String name, long retentionMillis, long segmentMillis) {
      super(name, retentionMillis, segmentMillis);
    }
  }

  LsmSessionStore(String name, long retentionMillis, long segmentMillis) {
    super(name, new SessionKeySchema(), 2 * Long.BYTES, retentionMillis, segmentMillis);
  }

  @Override
  Windowed<Bytes> decode(byte[] binaryKey) {
    return SessionKeySchema.from(Bytes.wrap(binaryKey));
  }

  @Override
  public void put(Windowed<Bytes> session, byte @Nullable [] aggregate) {
    writeEntry(SessionKeySchema.toBinary(session), aggregate);
  }

  @Override
  public void remove(Windowed<Bytes> session) {
    put(session, null);
  }

  @Override
  public byte @Nullable [] fetchSession(Bytes key, long start, long end) {
    return readEntry(SessionKeySchema.toBinary(key, start, end));
  }

  /** As in Kafka's stores, this method includes sessions that have just expired. */
  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(long earliestEnd, long latestEnd) {
    return scan(
        null,
        null,
        new TimeRange(earliestEnd, latestEnd, latestEnd),
        session -> session.end() >= earliestEnd && session.end() <= latestEnd,
        Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(
      Bytes key, long earliestEnd, long latestStart) {
    return find(
        Objects.requireNonNull(key, "key"), key, earliestEnd, latestStart, Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFindSessions(
      Bytes key, long earliestEnd, long latestStart) {
    return find(
        Objects.requireNonNull(key, "key"), key, earliestEnd, latestStart, Direction.BACKWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(
      @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long earliestEnd, long latestStart) {
    return find(keyFrom, keyTo, earliestEnd, latestStart, Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFindSessions(
      @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long earliestEnd, long latestStart) {
    return find(keyFrom, keyTo, earliestEnd, latestStart, Direction.BACKWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(Bytes key) {
    return find(Objects.requireNonNull(key, "key"), key, 0, Long.MAX_VALUE, Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(Bytes key) {
    return find(Objects.requireNonNull(key, "key"), key, 0, Long.MAX_VALUE, Direction.BACKWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(
      @Nullable Bytes keyFrom, @Nullable Bytes keyTo) {
    return find(keyFrom, keyTo, 0, Long.MAX_VALUE, Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(
      @Nullable Bytes keyFrom, @Nullable Bytes keyTo) {
    return find(keyFrom, keyTo, 0, Long.MAX_VALUE, Direction.BACKWARD);
  }

  private KeyValueIterator<Windowed<Bytes>, byte[]> find(
      @Nullable Bytes keyFrom,
      @Nullable Bytes keyTo,
      long earliestEnd,
      long latestStart,
      Direction direction) {
    long from = Math.max(earliestEnd, firstLiveTime());
    return scan(
        keyFrom,
        keyTo,
        new TimeRange(from, latestStart, Long.MAX_VALUE),
        session -> session.end() >= from && session.start() <= latestStart,
        direction);
  }
}
