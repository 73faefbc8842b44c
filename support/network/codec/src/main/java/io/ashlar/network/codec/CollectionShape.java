package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A list, a set or a collection: the number of elements plus one, then the elements. */
final class CollectionShape extends Shape implements TypeModel.Sequence {
  private final Shape element;
  private final Supplier<Collection<@Nullable Object>> factory;
  private final boolean isSorted;
  private final boolean isQueue;

  CollectionShape(Shape element, Supplier<Collection<@Nullable Object>> factory) {
    this.element = element;
    this.factory = factory;
    this.isSorted = factory.get() instanceof SortedSet;
    this.isQueue = factory.get() instanceof Queue;
  }

  @Override
  public void write(@Nullable Object value, ByteOutput out) {
    if (value == null) {
      out.writeByte(0);
      return;
    }
    Collection<?> elements = elementsOf(value);
    int size = elements.size();
    out.writeVarint(size + 1L);
    int written = 0;
    for (Object each : elements) {
      element.write(each, out);
      written++;
    }
    if (written != size) {
      throw new CodecException("a collection changed while it was encoded");
    }
  }

  @Override
  public @Nullable Object read(ByteInput in) {
    return read(in, element);
  }

  private @Nullable Object read(ByteInput in, Decoder<Object> decoder) {
    int size = in.readLength();
    if (size < 0) {
      return null;
    }
    Collection<@Nullable Object> elements = factory.get();
    HashCollisions collisions = elements instanceof HashSet ? new HashCollisions(element) : null;
    for (int i = 0; i < size; i++) {
      add(elements, decoder.read(in), collisions);
    }
    return elements;
  }

  /**
   * Elements that differ for the sender can be equal here, and a set must not drop one silently.
   */
  private static void add(
      Collection<@Nullable Object> elements,
      @Nullable Object element,
      @Nullable HashCollisions collisions) {
    boolean isNew;
    try {
      if (collisions != null) {
        collisions.check(element);
      }
      isNew = elements.add(element);
    } catch (RuntimeException e) { // for example a null in a sorted set
      throw failure("create", elements.getClass(), e);
    }
    if (!isNew) {
      throw new CodecException(
          "two elements of a set become "
              + element
              + " in the receiver's version, which may lack a constant or a field");
    }
  }

  @Override
  boolean isHashTable() {
    return factory.get() instanceof HashSet;
  }

  @Override
  Object absent() {
    return factory.get();
  }

  @Override
  Description.Outline outline() {
    return new Description.Outline(Description.Kind.LIST, List.of(), List.of(element));
  }

  @Override
  Decoder<Object> resolve(Description writer, SchemaResolver resolution, String place) {
    Decoder<Object> elements = resolution.of(element, writer.parts.get(0), place);
    return in -> read(in, elements);
  }

  @Override
  public TypeModel element() {
    return element;
  }

  @Override
  public Collection<?> elementsOf(Object value) {
    if (isSorted) {
      Containers.requireNaturalOrder(((SortedSet<?>) value).comparator());
    }
    if (isQueue && (value instanceof PriorityQueue || value instanceof PriorityBlockingQueue)) {
      throw new CodecException("a priority queue would lose its order; send a sorted List");
    }
    return (Collection<?>) value;
  }

  @Override
  public Object fromElements(List<@Nullable Object> elements) {
    Collection<@Nullable Object> collection = factory.get();
    HashCollisions collisions = collection instanceof HashSet ? new HashCollisions(element) : null;
    elements.forEach(each -> add(collection, each, collisions));
    return collection;
  }
}
