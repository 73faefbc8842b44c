<!-- The appender JSON: lines of JSON on standard output, as in a container. SERVICE names the process. -->
<included>
  <appender name="JSON_CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="io.ashlar.logging.JsonLineEncoder">
      <service>${SERVICE:-application}</service>
    </encoder>
  </appender>
  <appender name="JSON" class="io.ashlar.logging.NonBlockingAppender">
    <appender-ref ref="JSON_CONSOLE"/>
  </appender>
</included>
