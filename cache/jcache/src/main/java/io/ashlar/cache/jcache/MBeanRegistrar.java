package io.ashlar.cache.jcache;

import java.lang.management.ManagementFactory;
import javax.cache.CacheException;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.management.CacheMXBean;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** Registers the management beans of a cache under the names that the standard prescribes. */
final class MBeanRegistrar {
  private static final MBeanServer SERVER = ManagementFactory.getPlatformMBeanServer();

  private MBeanRegistrar() {}

  /** The configuration of a cache. */
  record Description(CompleteConfiguration<?, ?> settings) implements CacheMXBean {
    @Override
    public String getKeyType() {
      return settings.getKeyType().getName();
    }

    @Override
    public String getValueType() {
      return settings.getValueType().getName();
    }

    @Override
    public boolean isReadThrough() {
      return settings.isReadThrough();
    }

    @Override
    public boolean isWriteThrough() {
      return settings.isWriteThrough();
    }

    @Override
    public boolean isStoreByValue() {
      return settings.isStoreByValue();
    }

    @Override
    public boolean isStatisticsEnabled() {
      return settings.isStatisticsEnabled();
    }

    @Override
    public boolean isManagementEnabled() {
      return settings.isManagementEnabled();
    }
  }

  static void setRegistered(boolean registered, String type, JCache<?, ?> cache, Object bean) {
    try {
      ObjectName name =
          new ObjectName(
              "javax.cache:type=%s,CacheManager=%s,Cache=%s"
                  .formatted(
                      type,
                      sanitizeForObjectName(cache.getCacheManager().getURI().toString()),
                      sanitizeForObjectName(cache.getName())));
      if (SERVER.isRegistered(name)) {
        SERVER.unregisterMBean(name);
      }
      if (registered) {
        SERVER.registerMBean(bean, name);
      }
    } catch (JMException e) {
      throw new CacheException(
          "type=" + type + ", cannot register or unregister the MBean of cache " + cache.getName(),
          e);
    }
  }

  private static String sanitizeForObjectName(String text) {
    return text.replaceAll("[,:=\n\"*?]", ".");
  }
}
