<!-- The appender JSON: lines of JSON in the file LOG_FILE, which is rotated. SERVICE names the process. -->
<included>
  <appender name="JSON" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${LOG_FILE:-application.json}</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${LOG_FILE:-application.json}.%d.%i</fileNamePattern>
      <maxFileSize>${LOG_MAX_FILE_SIZE:-10MB}</maxFileSize>
      <maxHistory>${LOG_MAX_DAYS:-7}</maxHistory>
      <totalSizeCap>${LOG_MAX_TOTAL_SIZE:-200MB}</totalSizeCap>
      <!-- No cleanHistoryOnStart: it can race with the cleanup after the first rotation, and delete today's files. -->
    </rollingPolicy>
    <encoder class="io.ashlar.logging.JsonLineEncoder">
      <service>${SERVICE:-application}</service>
    </encoder>
  </appender>
</included>
