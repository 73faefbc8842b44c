package io.ashlar.testkit.simulation;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The durable state of a server of {@link ReplicatedRegister}: its term, its vote and its log.
 *
 * <p>A record has 16 bytes and a check sum, so that a record that was written in part is
 * recognised. Votes alternate between two places: a write that is cut short leaves the older one.
 */
final class RegisterLog {
  private static final int RECORD = 16;

  /** An entry of the log; a read has the value 0. */
  record Entry(int term, int value) {}

  private final FileChannel log;
  private final FileChannel votes;
  private final List<Entry> entries = new ArrayList<>();
  private int version;
  private boolean forced = true;
  int term;
  int vote;

  RegisterLog(Path folder) throws IOException {
    log = FileChannel.open(folder.resolve("log"), CREATE, READ, WRITE);
    votes = FileChannel.open(folder.resolve("votes"), CREATE, READ, WRITE);
    try (FileChannel names = FileChannel.open(folder, READ)) {
      names.force(true);
    }
    for (int place = 0; place < 2; place++) {
      int[] record = read(votes, place);
      if (record.length > 0 && record[0] > version) {
        version = record[0];
        term = record[1];
        vote = record[2];
      }
    }
    for (int[] record = read(log, 0); record.length > 0; record = read(log, entries.size())) {
      entries.add(new Entry(record[0], record[1]));
    }
    // Recovered entries may only be in the page cache, and stale ones may follow them.
    log.truncate((long) entries.size() * RECORD);
    log.force(true);
    votes.force(true);
  }

  int size() {
    return entries.size();
  }

  /** Returns an entry; the first has index 1. */
  Entry entry(int index) {
    return entries.get(index - 1);
  }

  int termAt(int index) {
    return index == 0 ? 0 : entry(index).term();
  }

  List<Entry> from(int index) {
    return entries.subList(index - 1, entries.size());
  }

  /** Writes an entry that is not there yet; one of another term ends the log first. */
  void put(int index, Entry entry) {
    if (index <= size() && termAt(index) == entry.term()) {
      return;
    }
    try {
      if (index <= size()) {
        entries.subList(index - 1, entries.size()).clear();
        log.truncate((long) entries.size() * RECORD);
        log.force(true);
      }
      entries.add(entry);
      write(log, index - 1, entry.term(), entry.value(), 0);
      forced = false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void force() {
    if (!forced) {
      try {
        log.force(true);
        forced = true;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Makes a term and a vote durable; 0 is no vote. */
  void vote(int newTerm, int newVote) {
    if (newTerm == term && newVote == vote) {
      return;
    }
    try {
      version++;
      write(votes, version % 2, version, newTerm, newVote);
      votes.force(true);
      term = newTerm;
      vote = newVote;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(FileChannel file, int place, int a, int b, int c) throws IOException {
    ByteBuffer record = ByteBuffer.allocate(RECORD);
    record.putInt(a).putInt(b).putInt(c).putInt(check(a, b, c)).flip();
    file.write(record, (long) place * RECORD);
  }

  private static int[] read(FileChannel file, int place) throws IOException {
    ByteBuffer record = ByteBuffer.allocate(RECORD);
    if (file.read(record, (long) place * RECORD) < RECORD) {
      return new int[0];
    }
    int[] fields = {record.getInt(0), record.getInt(4), record.getInt(8)};
    return check(fields[0], fields[1], fields[2]) == record.getInt(12) ? fields : new int[0];
  }

  private static int check(int a, int b, int c) {
    return 0x5eed + 31 * (a + 31 * (b + 31 * c));
  }
}
