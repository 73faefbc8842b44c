package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * The parsed head of a response.
 *
 * @param status from 100 to 999
 * @param reason the text after the status, possibly empty
 * @param isHttp11 whether the server speaks HTTP/1.1
 * @param headers all fields
 */
public record ResponseHead(int status, String reason, boolean isHttp11, Headers headers) {

  public boolean isInterim() {
    return status < 200 && status != 101;
  }

  /** Returns whether the server accepts further requests on the connection. */
  public boolean keepAlive() {
    if (headers.count(HeaderName.TRANSFER_ENCODING) > 0
        && headers.count(HeaderName.CONTENT_LENGTH) > 0) {
      return false; // The server may disagree about the end of the body.
    }
    return isHttp11
        ? !headers.hasToken(HeaderName.CONNECTION, "close")
        : headers.hasToken(HeaderName.CONNECTION, "keep-alive");
  }

  /**
   * Creates the head of a response of the proxy itself.
   *
   * @param fields valid header lines with their line ends
   */
  public static ResponseHead of(int status, String fields) {
    String head =
        "HTTP/1.1 "
            + status
            + " "
            + HttpResponseStatus.valueOf(status).reasonPhrase()
            + "\r\n"
            + fields
            + "\r\n";
    try {
      return HeadParser.response(head.getBytes(ISO_8859_1));
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Returns whether the response has no body, regardless of its header fields. */
  public boolean isBodiless(String method) {
    return status < 200 || status == 204 || status == 304 || method.equals("HEAD");
  }

  /** Returns the length of the body in the response to a request with the given method. */
  public BodyLength body(String method) throws MalformedMessageException {
    if (isBodiless(method)) {
      return BodyLength.NONE;
    }
    BodyLength declared = HeadParser.responseBody(headers, isHttp11);
    return declared == null ? BodyLength.UNTIL_CLOSE : declared;
  }
}
