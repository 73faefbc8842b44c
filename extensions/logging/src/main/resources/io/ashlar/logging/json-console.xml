<!-- The appender JSON: lines of JSON on standard output, as in a container. SERVICE names the process. -->
<included>
  <appender name="JSON" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="io.ashlar.logging.JsonLineEncoder">
      <service>${SERVICE:-application}</service>
    </encoder>
  </appender>
</included>
