package io.ashlar.storage.btree;

/**
 * The result of {@link BTreeStore#verify}. Each page of the file is included in exactly one of the
 * four page counts.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param entries the entries of all trees
 * @param height the levels of the B+tree, at least 1
 * @param treePages leaves, inner pages and overflow pages
 * @param metadataPages the meta pages and the space map
 * @param snapshotPages pages that only open snapshots and transactions reference
 * @param freePages pages that can be reused
 */
public record VerificationReport(
    long entries, int height, int treePages, int metadataPages, int snapshotPages, int freePages) {}
