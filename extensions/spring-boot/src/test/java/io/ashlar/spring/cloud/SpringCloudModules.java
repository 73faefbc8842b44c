package io.ashlar.spring.cloud;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Hides Spring Cloud's auto-configurations from each test application that does not ask for them.
 * The class path has both gateways, which no real application could combine.
 */
public final class SpringCloudModules implements AutoConfigurationImportFilter, EnvironmentAware {
  /** The property with a regular expression for the wanted packages below Spring Cloud's root. */
  static final String PROPERTY = "test.spring-cloud-modules";

  static final String BALANCER = "autoconfigure|client|commons|loadbalancer";

  private static final String ROOT = "org.springframework.cloud.";

  private String wanted;

  @Override
  public void setEnvironment(Environment environment) {
    wanted = ROOT + "(" + environment.getProperty(PROPERTY, "none") + ")\\..*";
  }

  @Override
  public boolean[] match(String[] names, AutoConfigurationMetadata metadata) {
    boolean[] matches = new boolean[names.length];
    for (int i = 0; i < names.length; i++) {
      matches[i] = names[i] == null || !names[i].startsWith(ROOT) || names[i].matches(wanted);
    }
    return matches;
  }
}
