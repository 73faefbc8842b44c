package io.ashlar.examples.shop.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import com.nimbusds.jose.KeySourceException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.rpc.RpcException;
import io.lettuce.core.RedisException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.tomcat.util.http.InvalidParameterException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.MessageSourceResolvable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.validation.BindException;
import org.springframework.validation.FieldError;
import org.springframework.validation.method.ParameterValidationResult;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.bind.MissingRequestHeaderException;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.context.request.ServletWebRequest;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.method.annotation.HandlerMethodValidationException;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/** Turns every failure into problem details (RFC 9457) for the API, or an error page otherwise. */
@ControllerAdvice
public class Problems extends ResponseEntityExceptionHandler {
  /** The request attribute that explains a failure on the error page. */
  static final String DETAIL = "shop.detail";

  private static final Logger LOG = LoggerFactory.getLogger(Problems.class);
  private static final String UNAVAILABLE = "A part of the shop is unavailable. Retry later.";

  /** The SQLSTATE classes of lost connections, deadlocks, exhausted resources and shutdowns. */
  private static final Pattern TRANSIENT_STATE = Pattern.compile("(08|40|53|57).*");

  /** An entry of {@code errors}. */
  record Violation(String field, String message) {}

  /** {@return an exception that becomes a response with this status} */
  public static ErrorResponseException of(HttpStatus status, String detail) {
    return new ErrorResponseException(
        status, ProblemDetail.forStatusAndDetail(status, detail), null);
  }

  /** {@return an exception that becomes a 400 and names a field} */
  public static ErrorResponseException invalid(String field, String message) {
    return new ErrorResponseException(
        HttpStatus.BAD_REQUEST, problem(List.of(new Violation(field, message))), null);
  }

  /** Rejects unknown query parameters, because an ignored filter would return a wrong list. */
  public static void allowOnly(HttpServletRequest request, List<String> parameters) {
    for (String name : request.getParameterMap().keySet()) {
      if (!parameters.contains(name)) {
        throw invalid(name, "is unknown; the parameters are " + parameters);
      }
    }
  }

  /**
   * Responds from a filter, where no exception handler applies. The detail must be a constant,
   * because it is not escaped.
   */
  static void send(
      HttpServletRequest request, HttpServletResponse response, HttpStatus status, String detail)
      throws IOException {
    if (isPage(request.getRequestURI())) {
      showPage(request, response, status, detail);
    } else {
      write(response, status, detail);
    }
  }

  private static void showPage(
      HttpServletRequest request,
      HttpServletResponse response,
      HttpStatusCode status,
      String detail)
      throws IOException {
    request.setAttribute(DETAIL, detail);
    response.sendError(status.value());
  }

  /**
   * Writes problem details without an exception. The detail must be a constant, because it is not
   * escaped.
   */
  public static void write(HttpServletResponse response, HttpStatus status, String detail)
      throws IOException {
    String json =
        "{\"title\":\"%s\",\"status\":%s,\"detail\":\"%s\"}"
            .formatted(status.getReasonPhrase(), status.value(), detail);
    response.setStatus(status.value());
    response.setContentType(MediaType.APPLICATION_PROBLEM_JSON_VALUE);
    response.getOutputStream().write(json.getBytes(UTF_8));
  }

  /** Responds to malformed input, a rejection or an outage, and returns false otherwise. */
  static boolean sendIfExpected(
      HttpServletRequest request, HttpServletResponse response, Throwable failure)
      throws IOException {
    CallRejectedException rejection = find(failure, CallRejectedException.class);
    // SQLSTATE class 22 is a data exception, such as a NUL character or invalid UTF-8 in a string.
    boolean isMalformed =
        sqlState(failure).startsWith("22")
            || find(failure, InvalidParameterException.class) != null;
    if (response.isCommitted() || (rejection == null && !isMalformed && !isOutage(failure))) {
      return false;
    }
    if (response.getContentType() != null) {
      response.reset(); // A page was about to be sent when its session could not be stored.
    }
    if (isMalformed) {
      send(request, response, HttpStatus.BAD_REQUEST, "A value is malformed or out of range.");
      return true;
    }
    long seconds = rejection == null ? 0 : Math.min(3_600, rejection.retryAfter().toSeconds());
    response.setHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds + 1));
    if (rejection instanceof RateLimitedException) {
      send(request, response, HttpStatus.TOO_MANY_REQUESTS, "Too many requests. Retry later.");
    } else {
      if (rejection == null) {
        LOG.warn("{} has failed: {}", request.getRequestURI(), failure.toString());
      }
      send(request, response, HttpStatus.SERVICE_UNAVAILABLE, UNAVAILABLE);
    }
    return true;
  }

  @ExceptionHandler
  void handleOther(Exception failure, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (!sendIfExpected(request, response, failure)) {
      LOG.error("{} has failed", request.getRequestURI(), failure);
      send(
          request,
          response,
          HttpStatus.INTERNAL_SERVER_ERROR,
          "The shop has failed. Its log has the cause.");
    }
  }

  @Override
  protected @Nullable ResponseEntity<Object> handleExceptionInternal(
      Exception failure,
      @Nullable Object body,
      HttpHeaders headers,
      HttpStatusCode status,
      WebRequest request) {
    ServletWebRequest servlet = (ServletWebRequest) request;
    List<Violation> violations = violations(failure);
    if (isPage(servlet.getRequest().getRequestURI())) {
      String detail =
          violations.isEmpty() && failure instanceof ErrorResponseException own
              ? requireNonNullElse(own.getBody().getDetail(), "")
              : describe(violations);
      try {
        showPage(servlet.getRequest(), requireNonNull(servlet.getResponse()), status, detail);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return null;
    }
    return super.handleExceptionInternal(
        failure, violations.isEmpty() ? body : problem(violations), headers, status, request);
  }

  private static List<Violation> violations(Exception failure) {
    if (failure instanceof BindException invalid) {
      return invalid.getFieldErrors().stream().map(error -> violation("", error)).toList();
    }
    if (failure instanceof HandlerMethodValidationException invalid) {
      List<Violation> violations = new ArrayList<>();
      for (ParameterValidationResult result : invalid.getParameterValidationResults()) {
        RequestHeader header =
            result.getMethodParameter().getParameterAnnotation(RequestHeader.class);
        String name =
            header == null ? result.getMethodParameter().getParameterName() : header.value();
        result.getResolvableErrors().forEach(error -> violations.add(violation("" + name, error)));
      }
      return List.copyOf(violations);
    }
    if (failure instanceof MissingRequestHeaderException missing) {
      return List.of(new Violation(missing.getHeaderName(), "is required"));
    }
    if (failure instanceof MethodArgumentTypeMismatchException mismatch) {
      return List.of(new Violation(mismatch.getName(), "has an invalid value"));
    }
    if (failure.getCause() instanceof JacksonException json && !json.getPath().isEmpty()) {
      boolean isUnknown = json instanceof UnrecognizedPropertyException;
      return List.of(
          new Violation(
              json.getPath().get(0).getPropertyName(),
              isUnknown ? "is unknown" : "is missing or has an invalid value"));
    }
    return List.of();
  }

  private static Violation violation(String parameter, MessageSourceResolvable error) {
    String message = String.valueOf(error.getDefaultMessage());
    return error instanceof FieldError field
        ? new Violation(
            field.getField(), field.isBindingFailure() ? "has an invalid value" : message)
        : new Violation(parameter, message);
  }

  private static ProblemDetail problem(List<Violation> violations) {
    ProblemDetail problem =
        ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, describe(violations));
    problem.setProperty("errors", violations);
    return problem;
  }

  private static String describe(List<Violation> violations) {
    return violations.stream()
        .map(violation -> violation.field() + " " + violation.message())
        .collect(joining("; "));
  }

  static boolean isPage(String path) {
    return Stream.of("/api/", "/webhooks/", "/oauth2/token").noneMatch(path::startsWith);
  }

  private static boolean isOutage(Throwable failure) {
    return TRANSIENT_STATE.matcher(sqlState(failure)).matches()
        || Stream.of(
                SQLTransientException.class,
                RedisException.class,
                RpcException.class,
                KeySourceException.class)
            .anyMatch(type -> find(failure, type) != null);
  }

  private static String sqlState(Throwable failure) {
    SQLException sql = find(failure, SQLException.class);
    return sql == null ? "" : String.valueOf(sql.getSQLState());
  }

  private static <T extends Throwable> @Nullable T find(Throwable failure, Class<T> type) {
    Throwable cause = failure;
    while (cause != null && !type.isInstance(cause)) {
      cause = cause.getCause();
    }
    return cause == null ? null : type.cast(cause);
  }
}
