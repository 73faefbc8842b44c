package io.ashlar.storage.btree.page;

/**
 * The content of an inner page. Neither array changes, so copies of a page share the separators.
 *
 * @param separators a page in the {@link PageLayout}, whose values are filled in when it is written
 * @param children one for each cell
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and read on every descent.
public record Branch(byte[] separators, Page[] children) {
  /** Returns the index of the child whose range contains a key. */
  public int indexOf(byte[] key) {
    int found = PageLayout.search(separators, key);
    return found >= 0 ? found : ~found - 1;
  }

  /** Returns the lower bound of a child other than the first. */
  public byte[] separator(int index) {
    return PageLayout.key(separators, index, /* skipped= */ 0);
  }
}
