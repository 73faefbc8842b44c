<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Simulated nodes lose connections and power all the time. -->
  <logger name="io.ashlar.kv" level="ERROR"/>
  <logger name="io.ashlar.raft" level="ERROR"/>
  <logger name="io.ashlar.storage.log" level="ERROR"/>
  <logger name="io.ashlar.storage.lsm" level="ERROR"/>
  <logger name="io.ashlar.network.peer" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
