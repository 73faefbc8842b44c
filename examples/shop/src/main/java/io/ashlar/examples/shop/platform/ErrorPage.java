package io.ashlar.examples.shop.platform;

import static java.util.Objects.requireNonNullElse;

import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.webmvc.error.ErrorController;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.servlet.ModelAndView;

/** Renders the errors that reach the servlet container. */
@Controller
class ErrorPage implements ErrorController {
  @RequestMapping("/error")
  @Nullable ModelAndView render(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    HttpStatus status =
        request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE) instanceof Integer code
            ? HttpStatus.valueOf(code)
            : HttpStatus.NOT_FOUND;
    if (!Problems.isPage(
        String.valueOf(request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI)))) {
      Problems.write(response, status, "The request cannot be served.");
      return null;
    }
    Object detail = requireNonNullElse(request.getAttribute(Problems.DETAIL), "");
    return new ModelAndView(
        "error",
        Map.of(
            "error",
            status == HttpStatus.NOT_FOUND ? "Not found" : "That did not work",
            "detail",
            detail),
        status);
  }
}
