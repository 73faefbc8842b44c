package io.ashlar.storage.lsm.table;

/**
 * The location of a block.
 *
 * @param position the position of its header in the file
 * @param length its length in the file, including the header, or 0 if there is no such block
 */
record BlockHandle(long position, int length) {
  static final BlockHandle NONE = new BlockHandle(0, 0);

  boolean exists() {
    return length > 0;
  }
}
