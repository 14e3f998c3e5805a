<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging for foreground commands: only warnings and errors go to the terminal, so that command output stays readable. -->
<Configuration status="error" shutdownHook="disable">
  <Appenders>
    <Console name="terminal" target="SYSTEM_ERR">
      <PatternLayout pattern="%d{HH:mm:ss.SSS} %-5level %logger{1} - %msg%notEmpty{ %X}%n%ex{short}"/>
    </Console>
    <Console name="audit" target="SYSTEM_ERR">
      <PatternLayout pattern="%msg%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Logger name="arrowraft.audit" level="info" additivity="false">
      <AppenderRef ref="audit"/>
    </Logger>
    <Logger name="org.apache.spark" level="error"/>
    <Logger name="org.apache.hadoop" level="error"/>
    <Logger name="org.sparkproject" level="error"/>
    <Logger name="org.mariadb" level="error"/>
    <Root level="${sys:arrowraft.log.level:-warn}">
      <AppenderRef ref="terminal"/>
    </Root>
  </Loggers>
</Configuration>
