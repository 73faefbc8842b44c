<!-- The log of a process that the launcher has started. -->
<configuration>
  <property name="SERVICE" value="${EXAMPLE_NODE}"/>
  <property name="LOG_FILE" value="${EXAMPLE_LOG_FILE}"/>
  <include resource="io/ashlar/logging/json-file.xml"/>
  <root level="INFO">
    <appender-ref ref="JSON"/>
  </root>
</configuration>
