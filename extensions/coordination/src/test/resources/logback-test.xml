<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <!-- The standard output of child processes is what they acknowledge. -->
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Connections are cut and listeners fail on purpose. -->
  <logger name="io.ashlar.coordination.engine.Workers" level="OFF"/>
  <logger name="io.ashlar" level="ERROR"/>
  <logger name="io.lettuce" level="OFF"/>
  <logger name="org.apache" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
