package io.ashlar.examples.shop.platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.ClassPathResource;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.View;
import org.springframework.web.servlet.view.AbstractCachingViewResolver;

/** Renders {@code templates/NAME.html}. Boot's own Mustache view compiles for each request. */
@Component("viewResolver") // This name replaces Boot's content negotiation: a page is always HTML.
@Order(0)
class Templates extends AbstractCachingViewResolver {
  private final Mustache.Compiler compiler =
      Mustache.compiler()
          .escapeHTML(true)
          .defaultValue("")
          .emptyStringIsFalse(true)
          .withLoader(Templates::template);

  @Override
  protected @Nullable View loadView(String name, Locale locale) {
    return name.startsWith("redirect:") ? null : view(compiler.loadTemplate(name));
  }

  private static Reader template(String name) throws IOException {
    return new InputStreamReader(
        new ClassPathResource("templates/" + name + ".html").getInputStream(), UTF_8);
  }

  private static View view(Template template) {
    return (model, request, response) -> {
      Map<String, Object> values = new HashMap<>(model == null ? Map.of() : model);
      values.put("csrf", request.getAttribute("_csrf"));
      byte[] html = template.execute(values).getBytes(UTF_8);
      response.setContentType("text/html;charset=UTF-8");
      response.setContentLength(html.length);
      response.getOutputStream().write(html);
    };
  }
}
