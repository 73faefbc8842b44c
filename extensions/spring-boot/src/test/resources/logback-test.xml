<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Many tests start applications that must fail. -->
  <logger name="org.springframework.context.annotation" level="ERROR"/>
  <logger name="io.ashlar.messaging" level="OFF"/>
  <logger name="org.hibernate" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
