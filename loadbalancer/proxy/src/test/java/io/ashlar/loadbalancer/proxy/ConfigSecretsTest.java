package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.proxy.config.ConfigOption;
import io.ashlar.testkit.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A forgotten bracket once put the valid admin token on the status page, which needs no token. */
@Tag("generated")
class ConfigSecretsTest {
  private static final String SECRET = "k3Zr8vQ1mX5tB7nWq9Jx";
  private static final int FRAGMENT_LENGTH = 5;

  /** The quick tier tries every position too, but with only some of the typos. */
  private static final int TYPO_STRIDE = Tier.select(11, 1, 1);

  private static final String BLOCK_STYLE =
      """
      trustedProxies: [10.0.0.1]
      timeout: "2m"
      adminToken: %1$s
      clusters:
        a:
          endpoints: '127.0.0.1:1'
          affinity:
            maxAge: 1h
            secret: "%1$s"
      routes:
        - cluster: a
          requestHeaders:
            set:
              Authorization: Bearer %1$s
      """
          .formatted(SECRET);

  private static final String FLOW_STYLE =
      """
      {adminToken: '${TOKEN:-%1$s}', clusters: {a: {affinity: {secret: %1$s}, source: b}},
       routes: [{headers: {Key: %1$s}, cluster: a}]}
      """
          .formatted(SECRET);

  @Test
  void noErrorQuotesASecretWhereverTheFileIsDamaged() {
    List<String> typos = new ArrayList<>(List.of(" \n\t:,-?#&*!|>'\"%@\\[]{}$\0".split("")));
    typos.addAll(List.of("", ": ", "\n  ", "\\U", "!!"));
    int rejected = 0;
    for (String valid : List.of(BLOCK_STYLE, FLOW_STYLE)) {
      assertThat(isRejectedWithoutTheSecret(valid)).isFalse();
      for (int position = 0; position < valid.length(); position++) {
        for (int i = position % TYPO_STRIDE; i < typos.size(); i += TYPO_STRIDE) {
          String typo = typos.get(i);
          // The typo is inserted, replaces one character, or ends the file.
          for (int end : new int[] {position, position + 1, valid.length()}) {
            String damaged = valid.substring(0, position) + typo + valid.substring(end);
            rejected += isRejectedWithoutTheSecret(damaged) ? 1 : 0;
          }
        }
      }
    }
    assertThat(rejected).isGreaterThan(10_000 / TYPO_STRIDE);
  }

  @Test
  void noErrorQuotesASecretThatIsGivenToTheWrongOption() {
    ConfigOption.reference()
        .lines()
        .skip(2)
        .map(row -> row.split("`")[1])
        .forEach(option -> {
          for (String value :
              List.of(SECRET, "'a {%s} b'", "/%s*", "'a:1 %s'", "\"%s\\0\"", "{%s}", "{%s: []}")) {
            isRejectedWithoutTheSecret(fileWith(option, value.formatted(SECRET)));
          }
        });
  }

  /** Returns a file that is valid, except for one option such as {@code routes[].redirect.to}. */
  private static String fileWith(String option, String value) {
    Map<String, String> requiredOptions =
        Map.of(
            "listen[]",
            "address: '127.0.0.1:0'",
            "NAME",
            "endpoints: '127.0.0.1:1'",
            "check",
            "path: /",
            "certificates[]",
            "certificate: pom.xml",
            "routes[]",
            option.matches(".*\\.(clusters|redirect|respond)\\b.*") ? "path: /" : "cluster: NAME");
    String[] names = option.split("\\.");
    String yaml = names[names.length - 1] + ": " + value;
    for (int i = names.length - 2; i >= 0; i--) {
      String required = requiredOptions.getOrDefault(names[i], "");
      yaml =
          "%s: {%s, %s}"
              .formatted(
                  names[i].replace("[]", ""),
                  yaml,
                  required.startsWith(names[i + 1] + ":") ? "" : required);
    }
    return yaml
        + (option.startsWith("clusters") ? "" : "\nclusters: {NAME: {source: b}}")
        + (option.startsWith("routes") ? "" : "\nroutes: {respond: 200}");
  }

  private static boolean isRejectedWithoutTheSecret(String yaml) {
    try {
      ProxyConfig.parse("lb", yaml, Map.of());
      return false;
    } catch (ProxyConfigException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        String message = cause.toString();
        for (int end = FRAGMENT_LENGTH; end <= SECRET.length(); end++) {
          if (message.contains(SECRET.substring(end - FRAGMENT_LENGTH, end))) {
            throw new AssertionError(message + " quotes the secret of\n" + yaml);
          }
        }
      }
      return true;
    }
  }
}
