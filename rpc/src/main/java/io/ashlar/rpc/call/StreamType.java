package io.ashlar.rpc.call;

import io.ashlar.rpc.CloseableIterator;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Iterator;
import java.util.concurrent.Flow;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parameter or a result that is a stream.
 *
 * @param element the type of the messages
 * @param index the position among the parameters, or -1 for the result
 */
public record StreamType(Type element, int index) {
  /** Returns the stream that a declared type stands for, or null if it is a plain value. */
  static @Nullable StreamType of(String method, Class<?> raw, Type type, int index) {
    if (raw == CloseableIterator.class) {
      if (type instanceof ParameterizedType generic
          && generic.getActualTypeArguments()[0] != Void.class) {
        return new StreamType(generic.getActualTypeArguments()[0], index);
      }
    } else if (Stream.<Class<?>>of(Flow.Publisher.class, Iterator.class, BaseStream.class)
        .noneMatch(similar -> similar.isAssignableFrom(raw))) {
      return null;
    }
    throw new IllegalArgumentException(
        method
            + " cannot be remote: declare "
            + raw.getName()
            + " as a CloseableIterator<...> of values");
  }
}
