package io.ashlar.network.peer;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  public static final int FRAME_HEADER_SIZE = FrameFormat.HEADER_SIZE;
  public static final int MAX_FRAME_BODY = FrameFormat.MAX_BODY;
  public static final byte MESSAGE_FRAME = FrameFormat.MESSAGE;

  private Internals() {}
}
