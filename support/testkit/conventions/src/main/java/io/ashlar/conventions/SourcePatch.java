package io.ashlar.conventions;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * A deliberate bug, defined as a text replacement in one source file.
 *
 * <p>The changed class is compiled in memory and loaded alongside the correct one, so that
 * production code needs no switches for its tests.
 *
 * @param root the root package of the module
 * @param file the main or test source file below the root package, without its extension
 * @param original a string that occurs once in the file
 * @param replacement the faulty code that replaces {@code original}
 */
public record SourcePatch(String root, String file, String original, String replacement) {
  private static final String HOW_TO_UPDATE =
      "\nThis test plants a bug by replacing text, so a harmless edit of that file can break it."
          + " Search the module's tests for the quoted text, and change it and its replacement"
          + " so that they plant the same bug in the new code.";

  /**
   * Loads a class of the module or its tests, with this patch applied.
   *
   * @param name relative to the root package
   * @return a class of a new class loader, which shares only the classes of other modules
   */
  public Class<?> load(String name) {
    try {
      return new Loader(root + ".", compile()).loadClass(root + "." + name);
    } catch (ClassNotFoundException e) {
      throw new AssertionError(e);
    }
  }

  private Map<String, byte[]> compile() {
    String source;
    try {
      String path = root.replace('.', '/') + "/" + file + ".java";
      Path main = Path.of("src/main/java", path);
      source = Files.readString(Files.exists(main) ? main : Path.of("src/test/java", path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    int place = source.indexOf(original);
    if (place < 0 || source.indexOf(original, place + 1) >= 0) {
      throw new AssertionError(file + " must contain this text once: " + original + HOW_TO_UPDATE);
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    Outputs outputs = new Outputs(compiler.getStandardFileManager(null, null, UTF_8));
    StringWriter errors = new StringWriter();
    List<String> options =
        List.of(
            "-proc:none", "-nowarn", "-parameters", "-cp", System.getProperty("java.class.path"));
    JavaFileObject changed = new Source(file, source.replace(original, replacement));
    if (!compiler.getTask(errors, outputs, null, options, null, List.of(changed)).call()) {
      throw new AssertionError(this + " does not compile: " + errors + HOW_TO_UPDATE);
    }
    Map<String, byte[]> classes = new HashMap<>();
    outputs.classes.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
    return classes;
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(String file, String text) {
      super(URI.create("string:///" + file + ".java"), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  /** Keeps the compiled classes in memory. */
  private static final class Outputs extends ForwardingJavaFileManager<JavaFileManager> {
    final Map<String, ByteArrayOutputStream> classes = new HashMap<>();

    Outputs(JavaFileManager files) {
      super(files);
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      classes.put(name, bytes);
      return new SimpleJavaFileObject(URI.create("memory:///" + name), kind) {
        @Override
        public OutputStream openOutputStream() {
          return bytes;
        }
      };
    }
  }

  /** Loads the module's classes again, the changed ones from memory. */
  private static final class Loader extends ClassLoader {
    private final String prefix;
    private final Map<String, byte[]> changed;

    Loader(String prefix, Map<String, byte[]> changed) {
      super(SourcePatch.class.getClassLoader());
      this.prefix = prefix;
      this.changed = changed;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(prefix)) {
        return super.loadClass(name, resolve);
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        if (loaded == null) {
          byte[] bytes = bytes(name);
          loaded = defineClass(name, bytes, 0, bytes.length);
        }
        return loaded;
      }
    }

    private byte[] bytes(String name) throws ClassNotFoundException {
      byte[] bytes = changed.get(name);
      if (bytes != null) {
        return bytes;
      }
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        return in.readAllBytes();
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
