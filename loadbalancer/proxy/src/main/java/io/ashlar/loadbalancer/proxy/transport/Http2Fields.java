package io.ashlar.loadbalancer.proxy.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.HeadScanner;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.Objects;

/**
 * Converts between the header blocks of HTTP/2 and the heads of HTTP/1.1.
 *
 * <p>An incoming block is written as an HTTP/1.1 head and parsed by {@link HeadParser}. So both
 * versions pass the same validation, and a downgrade cannot produce a head that the proxy would
 * reject. This class only has to ensure that each field stays one line.
 */
public final class Http2Fields {
  /** What RFC 9113 adds for each field when it computes the size of a header list. */
  private static final long FIELD_OVERHEAD_BYTES = 32;

  private Http2Fields() {}

  /** Parses the headers of a request. */
  public static RequestHead request(Http2Headers block, boolean endsStream, HeadBytes out)
      throws MalformedMessageException {
    if (AsciiString.contentEquals(block.method(), "CONNECT")) {
      throw new MalformedMessageException(501, "CONNECT is not supported");
    }
    CharSequence path = block.path();
    if (path.charAt(0) != '/' && !AsciiString.contentEquals(path, "*")) {
      throw new MalformedMessageException(400, "invalid target");
    }
    appendChecked(appendChecked(out, block.method()).text(" "), path).text(" HTTP/1.1\r\n");
    CharSequence authority = block.authority();
    // If :authority and Host are equal, only Host is written. If they differ, the head gets two
    // Host fields, which the parser rejects.
    if (authority != null
        && !AsciiString.contentEqualsIgnoreCase(authority, block.get(HttpHeaderNames.HOST))) {
      appendChecked(out.text("host: "), authority).text("\r\n");
    }
    if (!endsStream && !block.contains(HttpHeaderNames.CONTENT_LENGTH)) {
      out.text("transfer-encoding: chunked\r\n");
    }
    return HeadParser.request(completeHead(block, out));
  }

  /** Returns a stand-in for the log of a rejected request. */
  public static RequestHead unparsed(Http2Headers block) {
    return RequestHead.unparsed(
        (block.method() + " " + Objects.requireNonNullElse(block.path(), "")).getBytes(ISO_8859_1));
  }

  /** Parses the headers of a response. */
  public static ResponseHead response(Http2Headers block, HeadBytes out)
      throws MalformedMessageException {
    String status = String.valueOf(block.status());
    if (status.length() != 3 || !HeadParser.isDigits(status) || status.equals("101")) {
      throw new MalformedMessageException(502, "invalid status");
    }
    out.text("HTTP/1.1 ")
        .text(status)
        .text(" ")
        .text(HttpResponseStatus.valueOf(Integer.parseInt(status)).reasonPhrase())
        .text("\r\n");
    return HeadParser.response(completeHead(block, out));
  }

  public static Headers trailers(Http2Headers block, HeadBytes out)
      throws MalformedMessageException {
    return HeadParser.trailers(completeHead(block, out));
  }

  /**
   * Appends the regular fields and the final empty line. Cookies are joined: RFC 9113, section
   * 8.2.3.
   */
  private static byte[] completeHead(Http2Headers block, HeadBytes out)
      throws MalformedMessageException {
    boolean hasCookies = false;
    for (Map.Entry<CharSequence, CharSequence> field : block) {
      AsciiString name = AsciiString.of(field.getKey());
      if (name.contentEquals(HttpHeaderNames.COOKIE)) {
        hasCookies = true;
      } else if (name.isEmpty() || name.charAt(0) != ':') {
        if (name.indexOf(':', 0) >= 0) {
          throw new MalformedMessageException(400, "invalid header name");
        }
        appendChecked(appendChecked(out, name).text(": "), field.getValue()).text("\r\n");
      }
    }
    if (hasCookies) {
      appendChecked(out.text("cookie: "), String.join("; ", block.getAll(HttpHeaderNames.COOKIE)))
          .text("\r\n");
    }
    if (out.text("\r\n").length() > HeadScanner.MAX_BYTES) {
      throw new MalformedMessageException(431, "head exceeds " + HeadScanner.MAX_BYTES + " bytes");
    }
    return out.toArray();
  }

  /** Appends a text, and rejects it if it contains a line break. */
  private static HeadBytes appendChecked(HeadBytes out, CharSequence text)
      throws MalformedMessageException {
    AsciiString ascii = AsciiString.of(text);
    byte[] bytes = ascii.array();
    int end = ascii.arrayOffset() + ascii.length();
    for (int at = ascii.arrayOffset(); at < end; at++) {
      if (bytes[at] == '\r' || bytes[at] == '\n') {
        throw new MalformedMessageException(400, "line break in a header");
      }
    }
    return out.text(bytes, ascii.arrayOffset(), end);
  }

  /** Adds header lines that the proxy has written to a block, with names in lower case. */
  public static Http2Headers add(Http2Headers block, HeadBytes lines) {
    byte[] bytes = lines.array();
    int start = 0;
    while (start < lines.length()) {
      int colon = start;
      for (; bytes[colon] != ':'; colon++) {
        if (bytes[colon] >= 'A' && bytes[colon] <= 'Z') {
          bytes[colon] = (byte) (bytes[colon] + 'a' - 'A');
        }
      }
      int end = colon;
      while (bytes[end] != '\r') {
        end++;
      }
      block.add(
          new AsciiString(bytes, start, colon - start, true),
          new AsciiString(bytes, colon + 2, end - colon - 2, true));
      start = end + 2;
    }
    return block;
  }

  /**
   * Returns the size of a block as SETTINGS_MAX_HEADER_LIST_SIZE counts it: RFC 9113, section
   * 6.5.2.
   */
  public static long listSize(Http2Headers block) {
    long size = 0;
    for (Map.Entry<CharSequence, CharSequence> field : block) {
      size += field.getKey().length() + field.getValue().length() + FIELD_OVERHEAD_BYTES;
    }
    return size;
  }
}
