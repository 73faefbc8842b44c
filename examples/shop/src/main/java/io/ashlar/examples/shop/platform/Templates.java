package io.ashlar.examples.shop.platform;

import org.springframework.web.servlet.view.AbstractCachingViewResolver;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.ClassPathResource;
import io.lettuce.core.ClientOptions;
import org.springframework.boot.data.redis.autoconfigure.ClientResourcesBuilderCustomizer;
import org.springframework.context.annotation.Configuration;
import java.time.Duration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import java.util.HashMap;
import java.io.IOException;
import java.io.InputStreamReader;
import org.springframework.boot.data.redis.autoconfigure.LettuceClientOptionsBuilderCustomizer;
import io.ashlar.resilience.shedding.LoadShedder;
import java.util.Locale;
import java.util.Map;
import com.samskivert.mustache.Mustache;
import org.jspecify.annotations.Nullable;
import java.io.Reader;
import com.samskivert.mustache.Template;
import org.springframework.web.servlet.ViewResolver;
import static java.nio.charset.StandardCharsets.UTF_8;
import io.lettuce.core.resource.Delay;
import org.springframework.web.servlet.View;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;

/** Renders {@code templates/NAME.html}. Boot's own Mustache view compiles for each request. */
@Component("viewResolver") // This name replaces Boot's content negotiation: a page is always HTML.
@Order(0)
class Templates extends AbstractCachingViewResolver {
  private final Mustache.Compiler compiler =
      Mustache.compiler().escapeHTML(true).defaultValue("").emptyStringIsFalse(true).withLoader(Templates::template);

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
