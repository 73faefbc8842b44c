package io.ashlar.examples.shop.platform;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/** A request whose body has arrived, so that serving it does not wait for a slow client. */
final class ReceivedRequest extends HttpServletRequestWrapper {
  /** More than any handler accepts. */
  private static final int MAX_BYTES = 80 << 10;

  private final ServletInputStream body;

  private ReceivedRequest(HttpServletRequest request) throws IOException {
    super(request);
    ServletInputStream rest = request.getInputStream();
    ByteArrayInputStream head = new ByteArrayInputStream(rest.readNBytes(MAX_BYTES));
    body =
        new ServletInputStream() {
          @Override
          public int read() throws IOException {
            return head.available() > 0 ? head.read() : rest.read();
          }

          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            return (head.available() > 0 ? head : rest).read(target, offset, length);
          }

          @Override
          public boolean isFinished() {
            return head.available() == 0 && rest.isFinished();
          }

          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void setReadListener(ReadListener listener) {
            throw new UnsupportedOperationException("the shop reads bodies synchronously");
          }
        };
  }

  /** Waits for the body of a request, if it has one. */
  static HttpServletRequest of(HttpServletRequest request) throws IOException {
    if (request.getContentLengthLong() <= 0 && request.getHeader("Transfer-Encoding") == null) {
      return request;
    }
    request.getParameterNames(); // Reads a form.
    return new ReceivedRequest(request);
  }

  @Override
  public ServletInputStream getInputStream() {
    return body;
  }
}
