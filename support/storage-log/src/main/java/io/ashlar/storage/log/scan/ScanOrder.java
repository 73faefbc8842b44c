package io.ashlar.storage.log.scan;

/** The order in which a scan returns its keys. */
public enum ScanOrder {
  ASCENDING,
  DESCENDING
}
