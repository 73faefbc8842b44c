package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.log.codec.CodecNote;
import io.ashlar.storage.log.codec.Meaning;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds the entries that a command asks for. It holds one entry at a time. */
final class EntryQueries {
  /**
   * The keys of one name that begin with a prefix.
   *
   * @param scanner passes their entries to a visitor
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Range(
      String name,
      Notation keys,
      Meaning values,
      byte[] prefix,
      Consumer<Predicate<StoreReader.Entry>> scanner) {}

  private final StoreReader store;
  private final EntryPrinter printer;
  private final Function<String, RuntimeException> usageError;

  EntryQueries(
      StoreReader store, EntryPrinter printer, Function<String, RuntimeException> usageError) {
    this.store = store;
    this.printer = printer;
    this.usageError = usageError;
  }

  void list() {
    store.names().forEach(name -> printer.printName(name, store.note(name)));
  }

  /** Prints the entry of a key, and returns whether there is one. */
  boolean get(String name, String key) {
    Range range = select(Optional.of(name), Optional.of(key)).get(0);
    AtomicBoolean isFound = new AtomicBoolean();
    range.scanner.accept(entry -> {
      if (Arrays.equals(entry.key(), range.prefix)) {
        isFound.set(true);
        printer.printEntry(name, range.keys, range.values, entry);
      }
      return !isFound.get();
    });
    return isFound.get();
  }

  void scan(Optional<String> name, Optional<String> prefix, long limit) {
    if (limit < 0) {
      throw usageError.apply("--limit=" + limit + ", must not be negative");
    }
    for (Range range : select(name, prefix)) {
      if (printer.wantsMore(limit)) {
        range.scanner.accept(entry -> {
          printer.printEntry(range.name, range.keys, range.values, entry);
          return printer.wantsMore(limit);
        });
      }
    }
  }

  long count(Optional<String> name, Optional<String> prefix) {
    AtomicLong count = new AtomicLong();
    for (Range range : select(name, prefix)) {
      range.scanner.accept(entry -> {
        count.incrementAndGet();
        return true;
      });
    }
    return count.get();
  }

  /** Without a name, selects all names whose keys can have the prefix. At least one must. */
  private List<Range> select(Optional<String> name, Optional<String> prefix) {
    if (name.isPresent() && !store.has(name.get())) {
      throw usageError.apply(
          "nothing is stored under the name '" + name.get() + "'; see the command list");
    }
    Object leading = prefix.map(this::parse).orElse(new byte[0]);
    List<Range> ranges = new ArrayList<>();
    List<String> mismatches = new ArrayList<>();
    for (String each : name.map(List::of).orElseGet(store::names)) {
      CodecNote note = store.note(each);
      byte[] sample = firstKey(each);
      Notation keys = Notation.of(note.keys(), sample);
      try {
        byte[] encoded = keys.encode(leading);
        Consumer<Predicate<StoreReader.Entry>> scanner =
            name.isPresent()
                ? visitor -> store.scan(each, encoded, visitor)
                : visitor -> store.scanUnshared(each, encoded, visitor);
        if (leading instanceof String && isBinary(keys, sample) && isEmpty(scanner)) {
          throw new IllegalArgumentException(
              "they are not text, so write them as scan prints them, as in '{\"hex\":\"00ff\"}'");
        }
        ranges.add(new Range(each, keys, note.values(), encoded, scanner));
      } catch (IllegalArgumentException e) {
        mismatches.add(
            "%s does not fit the keys of '%s', which are %s: %s"
                .formatted(prefix.orElseThrow(), each, note.keys().format(), e.getMessage()));
      }
    }
    if (ranges.isEmpty() && !mismatches.isEmpty()) {
      throw usageError.apply(mismatches.get(0));
    }
    return ranges;
  }

  /** Returns whether a key does not even begin with text, like a number of an unknown codec. */
  private static boolean isBinary(Notation keys, byte[] key) {
    return key.length > 0
        && keys.decode(key) instanceof byte[]
        && Text.ofPrintable(Arrays.copyOf(key, 1)).isEmpty();
  }

  private static boolean isEmpty(Consumer<Predicate<StoreReader.Entry>> scanner) {
    AtomicBoolean isEmpty = new AtomicBoolean(true);
    scanner.accept(_ -> {
      isEmpty.set(false);
      return false;
    });
    return isEmpty.get();
  }

  private Object parse(String argument) {
    try {
      return TypedJson.parse(argument);
    } catch (IllegalArgumentException e) {
      throw usageError.apply(String.valueOf(e.getMessage()));
    }
  }

  private byte[] firstKey(String name) {
    List<byte[]> first = new ArrayList<>();
    store.scanUnshared(
        name,
        new byte[0],
        entry -> {
          first.add(entry.key());
          return false;
        });
    return first.isEmpty() ? new byte[0] : first.get(0); // The only entry may just have expired.
  }
}
