<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Its tests break callbacks by the thousand. -->
  <logger name="io.ashlar.resilience" level="OFF"/>
  <logger name="io.ashlar.resilience.meter" level="WARN"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
