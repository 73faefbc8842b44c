package io.ashlar.testkit.files;

import java.nio.file.FileStore;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import org.jspecify.annotations.Nullable;

/** The one volume of a {@link CrashFileSystem}; by default it has as much space as the heap. */
final class CrashFileStore extends FileStore {
  private final CrashFileSystem fileSystem;

  CrashFileStore(CrashFileSystem fileSystem) {
    this.fileSystem = fileSystem;
  }

  @Override
  public String name() {
    return "crash";
  }

  /**
   * Returns {@code tmpfs} if mapping is allowed, because some code maps files only on known file
   * systems that overwrite in place.
   */
  @Override
  public String type() {
    return fileSystem.allowsMapping() ? "tmpfs" : "crash";
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public long getTotalSpace() {
    return fileSystem.capacityBytes();
  }

  @Override
  public long getUsableSpace() {
    return fileSystem.usableBytes();
  }

  @Override
  public long getUnallocatedSpace() {
    return fileSystem.usableBytes();
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return type == BasicFileAttributeView.class;
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return name.equals("basic");
  }

  @Override
  public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
    return null;
  }

  @Override
  public Object getAttribute(String attribute) {
    throw new UnsupportedOperationException("no attribute " + attribute);
  }
}
