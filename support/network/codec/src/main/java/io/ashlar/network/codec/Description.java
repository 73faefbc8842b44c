package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One type as its writer has described it: the names and types of its parts, but never the name of
 * a class. The descriptions of a recursive type form a cycle. {@code docs/formats/rpc.md} has the
 * bytes.
 */
final class Description {
  /** Fits into one frame together with the name of a method. */
  static final int MAX_BYTES = 60_000;

  private static final int VERSION = 1;

  /** Limits a scalar's name, because the error message of each mismatched field copies it. */
  private static final int MAX_SCALAR_NAME = 64;

  /** The ordinals are part of the wire format. */
  enum Kind {
    SCALAR,
    LIST,
    MAP,
    RECORD,
    ENUM,
    UNION,
    PARAMETERS
  }

  /**
   * The structure of one shape, from which its description is encoded.
   *
   * @param names the names of the scalar, or of the fields, constants, variants or parameters
   * @param parts the shapes of the elements, keys and values, fields, variants or parameters
   */
  record Outline(Kind kind, List<String> names, List<Shape> parts) {}

  Kind kind = Kind.SCALAR;
  final List<String> names = new ArrayList<>();
  final List<Description> parts = new ArrayList<>();

  /** Whether the writer has sent the next two fields. They are empty otherwise. */
  boolean hasDefaults;

  /** For each field of a record, its default in the writer's codec, or null if it has none. */
  final List<byte @Nullable []> defaults = new ArrayList<>();

  /** The names in {@link Removed}. */
  Set<String> removed = Set.of();

  /** The first index of each name. A hostile writer can have 20,000, too many for a search. */
  private Map<String, Integer> indexes = Map.of();

  private Description() {}

  /** Describes a shape and all shapes in it, each of them once. */
  static byte[] encode(Shape root) {
    return withinLimit(encodeTable(root, new ArrayList<>()));
  }

  /**
   * Appends the defaults and the removed names to the result of {@link #encode}. Releases that do
   * not know this appendix ignore it.
   *
   * @param formats returns the format in which a default is encoded
   */
  static byte[] encodeWithDefaults(Shape root, Function<Shape, Format<Object>> formats) {
    List<Shape> shapes = new ArrayList<>();
    ByteOutput out = encodeTable(root, shapes);
    byte[] table = withinLimit(out);
    for (Shape shape : shapes) {
      if (canChange(shape.outline().kind)) {
        out.writeVarint(shape.removedNames().size());
        shape.removedNames().forEach(out::writeText);
      }
      shape.encodeDefaults(formats).forEach(out::writeArray);
    }
    return out.size() > MAX_BYTES ? table : out.toByteArray();
  }

  /** Returns whether a description has the same table as a shape's own, or is empty. */
  static boolean isOf(Shape shape, byte[] description) {
    if (description.length == 0) {
      return true;
    }
    byte[] own = encode(shape);
    return Arrays.equals(
        own, 0, own.length, description, 0, Math.min(own.length, description.length));
  }

  /** Returns whether a release can add and remove parts of a stored type of this kind. */
  private static boolean canChange(Kind kind) {
    return kind == Kind.RECORD || kind == Kind.ENUM || kind == Kind.UNION;
  }

  /** Encodes the table of types, and adds their shapes to an empty list in the same order. */
  @SuppressWarnings("EnumOrdinal") // the order is the format
  private static ByteOutput encodeTable(Shape root, List<Shape> shapes) {
    shapes.add(root.onTheWire());
    ByteOutput table = new ByteOutput(64);
    for (int i = 0; i < shapes.size(); i++) {
      Outline outline = shapes.get(i).outline();
      table.writeByte(outline.kind.ordinal());
      table.writeVarint(outline.names.size());
      outline.names.forEach(table::writeText);
      table.writeVarint(outline.parts.size());
      for (Shape part : outline.parts) {
        if (!shapes.contains(part.onTheWire())) {
          shapes.add(part.onTheWire());
        }
        table.writeVarint(shapes.indexOf(part.onTheWire()));
      }
    }
    ByteOutput out = new ByteOutput(table.size() + 4);
    out.writeByte(VERSION);
    out.writeVarint(shapes.size());
    out.writeBytes(table.array(), 0, table.size());
    return out;
  }

  private static byte[] withinLimit(ByteOutput out) {
    if (out.size() > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the description of the types has " + out.size() + " bytes, the maximum is " + MAX_BYTES);
    }
    return out.toByteArray();
  }

  /** Reads a description, which may be hostile. */
  static Description decode(byte[] bytes) {
    ByteInput in = new ByteInput(bytes, 0, bytes.length);
    int version = in.readByte();
    if (version != VERSION || bytes.length > MAX_BYTES) {
      throw new CodecException(
          "a description of version "
              + version
              + " with "
              + bytes.length
              + " bytes; this release reads version "
              + VERSION
              + " up to "
              + MAX_BYTES);
    }
    List<Description> all =
        Stream.generate(Description::new).limit(readBelow(in.remaining(), in)).toList();
    for (Description each : all) {
      each.kind = Kind.values()[readBelow(Kind.values().length, in)];
      for (int names = readBelow(in.remaining(), in); names > 0; names--) {
        each.names.add(String.valueOf(in.readText()));
      }
      for (int parts = readBelow(in.remaining(), in); parts > 0; parts--) {
        each.parts.add(all.get(readBelow(all.size(), in)));
      }
      require(each.isWellFormed());
      each.indexPartsByName();
    }
    require(!all.isEmpty());
    if (in.remaining() > 0) {
      all.forEach(each -> each.readDefaults(in));
    }
    return all.get(0);
  }

  private void readDefaults(ByteInput in) {
    hasDefaults = true;
    int count = canChange(kind) ? readBelow(in.remaining(), in) : 0;
    if (count > 0) {
      removed = new HashSet<>();
      for (int i = 0; i < count; i++) {
        removed.add(String.valueOf(in.readText()));
      }
    }
    if (kind == Kind.RECORD) {
      parts.forEach(_ -> defaults.add(in.readArray()));
    }
  }

  private static int readBelow(int limit, ByteInput in) {
    long number = in.readVarint();
    require(number >= 0 && number < limit);
    return (int) number;
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new CodecException("the description of the types is malformed");
    }
  }

  private boolean isWellFormed() {
    return switch (kind) {
      case SCALAR -> names.size() == 1 && names.get(0).length() <= MAX_SCALAR_NAME;
      case LIST -> parts.size() == 1;
      case MAP -> parts.size() == 2;
      case ENUM -> true;
      case RECORD, UNION, PARAMETERS -> names.size() == parts.size();
    };
  }

  /** Returns whether versions match the parts by name, and not by position. */
  boolean hasNamedParts() {
    return canChange(kind) || kind == Kind.PARAMETERS;
  }

  private void indexPartsByName() {
    if (hasNamedParts()) {
      // Unlike Map.of, a HashMap stays fast if the writer chooses names with equal hash codes.
      indexes = new HashMap<>();
      for (int i = 0; i < names.size(); i++) {
        indexes.putIfAbsent(names.get(i), i);
      }
    }
  }

  /** Returns the index of a field, constant, variant or parameter, or -1 if the writer lacks it. */
  int indexOf(String name) {
    return indexes.getOrDefault(name, -1);
  }

  /** Reads the tag of an enum or a union. Returns -1 for null. */
  int readTag(ByteInput in) {
    return Shape.readTag(in, names.size(), this);
  }

  /** Skips a value that the reader has no field for. */
  void skip(ByteInput in, int depth) {
    if (depth > ByteOutput.MAX_DEPTH) {
      throw new CodecException("values are nested more than " + ByteOutput.MAX_DEPTH + " times");
    }
    switch (kind) {
      case SCALAR -> ScalarShape.named(names.get(0)).read(in);
      case RECORD -> in.skip(Math.max(0, in.readLength()));
      case LIST, MAP -> {
        for (int size = in.readLength(); size > 0; size--) {
          parts.forEach(part -> part.skip(in, depth + 1));
        }
      }
      case ENUM, UNION -> {
        int tag = readTag(in);
        if (tag >= 0 && kind == Kind.UNION) {
          parts.get(tag).skip(in, depth + 1);
        }
      }
      case PARAMETERS -> require(false);
    }
  }

  @Override
  public String toString() {
    return kind == Kind.SCALAR ? names.get(0) : kind.name().toLowerCase(Locale.ROOT);
  }
}
