package io.ashlar.spring.cloud;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Reports the {@link Upload} of a call through Gateway MVC to the {@link LeaseLifecycle}, and lets
 * its attempts share their {@link TriedServers}.
 */
final class ServletGatewayFilter extends OncePerRequestFilter {
  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    Upload upload = new Upload();
    request.setAttribute(Upload.ATTRIBUTE, upload);
    request.setAttribute(TriedServers.ATTRIBUTE, new TriedServers());
    HttpServletRequest watched =
        new HttpServletRequestWrapper(request) {
          @Override
          public ServletInputStream getInputStream() throws IOException {
            return new WatchedBody(super.getInputStream(), upload);
          }
        };
    chain.doFilter(watched, response);
  }

  private static final class WatchedBody extends ServletInputStream {
    private final ServletInputStream body;
    private final Upload upload;

    WatchedBody(ServletInputStream body, Upload upload) {
      this.body = body;
      this.upload = upload;
    }

    @Override
    public int read() throws IOException {
      upload.start();
      return noteEnd(body.read());
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      upload.start();
      return noteEnd(body.read(buffer, offset, length));
    }

    private int noteEnd(int result) {
      if (result < 0 || body.isFinished()) {
        upload.finish();
      }
      return result;
    }

    @Override
    public boolean isFinished() {
      return body.isFinished();
    }

    @Override
    public boolean isReady() {
      return body.isReady();
    }

    @Override
    public void setReadListener(ReadListener listener) {
      body.setReadListener(listener);
    }

    @Override
    public void close() throws IOException {
      body.close();
    }
  }
}
