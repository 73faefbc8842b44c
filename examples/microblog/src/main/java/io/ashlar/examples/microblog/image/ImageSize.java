package io.ashlar.examples.microblog.image;

/** The sizes in which an image is served. A smaller original is not enlarged. */
public enum ImageSize {
  /** For previews. */
  SMALL(240),
  /** For feeds. */
  MEDIUM(720),
  /** For the page of a post. */
  LARGE(1_440);

  final int maxEdge;

  ImageSize(int maxEdge) {
    this.maxEdge = maxEdge;
  }
}
