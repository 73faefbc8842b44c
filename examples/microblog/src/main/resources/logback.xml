<!-- The log of an instance or a gateway: JSON lines on standard output. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <property name="SERVICE" value="${EXAMPLE_NODE}"/>
  <include resource="io/ashlar/logging/json-console.xml"/>
  <!-- The outboxes, the inboxes and the breakers report the same outages in fewer lines. -->
  <logger name="org.apache.kafka" level="ERROR"/>
  <logger name="com.zaxxer.hikari" level="ERROR"/>
  <logger name="org.eclipse.jetty" level="WARN"/>
  <root level="${EXAMPLE_LOG_LEVEL:-INFO}">
    <appender-ref ref="JSON"/>
  </root>
</configuration>
