package io.ashlar.cache.jcache;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.cache.CacheException;

/**
 * Copies values and keys for caches that store by value. It uses serialization, with the class
 * loader of the manager. Immutable objects of common types are not copied.
 */
final class Copier implements UnaryOperator<Object> {
  private static final Set<Class<?>> IMMUTABLE_TYPES =
      Set.of(
          String.class,
          Long.class,
          Integer.class,
          Short.class,
          Byte.class,
          Character.class,
          Boolean.class,
          Double.class,
          Float.class);

  private final ClassLoader classLoader;

  Copier(ClassLoader classLoader) {
    this.classLoader = classLoader;
  }

  @Override
  public Object apply(Object original) {
    if (IMMUTABLE_TYPES.contains(original.getClass())) {
      return original;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(original);
    } catch (IOException e) {
      throw new CacheException(
          "a key or value cannot be copied: " + original.getClass().getName(), e);
    }
    try (ObjectInputStream in = new ClassLoaderInputStream(bytes.toByteArray())) {
      return in.readObject();
    } catch (IOException | ClassNotFoundException e) {
      throw new CacheException(
          "a key or value cannot be copied: " + original.getClass().getName(), e);
    }
  }

  private final class ClassLoaderInputStream extends ObjectInputStream {
    ClassLoaderInputStream(byte[] bytes) throws IOException {
      super(new ByteArrayInputStream(bytes));
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass description)
        throws IOException, ClassNotFoundException {
      try {
        return Class.forName(description.getName(), false, classLoader);
      } catch (ClassNotFoundException e) {
        return super.resolveClass(description);
      }
    }
  }
}
