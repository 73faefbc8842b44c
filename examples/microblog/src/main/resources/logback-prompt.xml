<!-- The log of the process with the prompt, which shows only errors. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <root level="${EXAMPLE_LOG_LEVEL:-ERROR}">
    <appender-ref ref="console"/>
  </root>
</configuration>
