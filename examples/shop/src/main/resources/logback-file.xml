<!-- The log of a process that the launcher has started, which sets SERVICE and LOG_FILE. -->
<configuration>
  <include resource="io/ashlar/observability/json-file.xml"/>
  <root level="INFO">
    <appender-ref ref="JSON"/>
  </root>
</configuration>
