package io.ashlar.examples.shop.platform;

import org.springframework.stereotype.Controller;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.HttpStatus;
import java.io.IOException;
import java.util.Map;
import org.springframework.web.servlet.ModelAndView;
import org.jspecify.annotations.Nullable;
import jakarta.servlet.RequestDispatcher;
import org.springframework.web.bind.annotation.RequestMapping;
import static java.util.Objects.requireNonNullElse;
import org.springframework.boot.webmvc.error.ErrorController;

/** Renders the errors that reach the servlet container. */
@Controller
class ErrorPage implements ErrorController {
  @RequestMapping("/error")
  @Nullable ModelAndView render(HttpServletRequest request, HttpServletResponse response) throws IOException {
    HttpStatus status =
        request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE) instanceof Integer code ? HttpStatus.valueOf(code) : HttpStatus.NOT_FOUND;
    if (!Problems.isPage(String.valueOf(request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI)))) {
      Problems.write(response, status, "The request cannot be served.");
      return null;
    }
    Object detail = requireNonNullElse(request.getAttribute(Problems.DETAIL), "");
    return new ModelAndView("error", Map.of("status", status.value(), "error", status.getReasonPhrase(), "detail", detail), status);
  }
}
