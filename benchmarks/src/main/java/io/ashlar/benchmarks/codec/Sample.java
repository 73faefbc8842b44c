package io.ashlar.benchmarks.codec;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** The values of {@link EncodingBenchmark}. */
public enum Sample {
  /** An embedding of 1,536 floats. */
  FLOATS,
  /** 1,000 ids below a billion. */
  LONGS,
  /** A record with 64 KiB of bytes. */
  BYTES,
  /** A record with a list of 100 beans of five fields. */
  BEANS,
  /** A record of six fields. */
  RECORD,
  /** A record with a list of 1,000 such records. */
  RECORDS;

  /** A named file. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Attachment(String name, byte[] content, int version) {}

  /** The lines of an order. */
  public record Order(List<Line> lines) {}

  /** A page of a query's result. */
  public record Customers(List<Customer> customers) {}

  /** A bean. Its fields are public, so that Jackson needs no getters. */
  public static final class Line {
    public long id;
    public String product = "";
    public int quantity;
    public double price;
    public boolean shipped;
  }

  Object create() {
    Random random = new Random(1);
    return switch (this) {
      case FLOATS -> {
        float[] embedding = new float[1_536];
        for (int i = 0; i < embedding.length; i++) {
          embedding[i] = (float) random.nextGaussian();
        }
        yield embedding;
      }
      case LONGS -> random.longs(1_000, 0, 1_000_000_000).toArray();
      case BYTES -> {
        byte[] content = new byte[64 << 10];
        random.nextBytes(content);
        yield new Attachment("scan.png", content, 3);
      }
      case BEANS -> new Order(lines(random));
      case RECORD -> Customer.of(54_321);
      case RECORDS ->
          new Customers(
              new ArrayList<>(LongStream.range(0, 1_000).mapToObj(Customer::of).toList()));
    };
  }

  private static List<Line> lines(Random random) {
    List<Line> lines = new ArrayList<>();
    while (lines.size() < 100) {
      Line line = new Line();
      line.id = random.nextInt(1_000_000);
      line.product = "Product " + random.nextInt(10_000);
      line.quantity = 1 + random.nextInt(9);
      line.price = random.nextInt(10_000) / 100.0;
      line.shipped = random.nextBoolean();
      lines.add(line);
    }
    return lines;
  }
}
