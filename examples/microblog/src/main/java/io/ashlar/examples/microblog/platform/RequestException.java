package io.ashlar.examples.microblog.platform;

/** A request that the user must change. The message is shown to the user. */
public final class RequestException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  /** Creates an exception with the HTTP status of its response. */
  public RequestException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  /** {@return the exception for an object that does not exist, such as a "post"} */
  public static RequestException notFound(String kind) {
    return new RequestException(404, "This " + kind + " does not exist.");
  }

  /** {@return the HTTP status} */
  public int status() {
    return status;
  }
}
