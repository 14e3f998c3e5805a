<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging for a server process: all events go to a rolling file in its data directory.
     An event's key-value pairs follow its message in braces. -->
<Configuration status="error" shutdownHook="disable">
  <Appenders>
    <RollingFile name="file" fileName="${sys:arrowraft.log.dir}/arrowraft.log" filePattern="${sys:arrowraft.log.dir}/arrowraft-%i.log">
      <PatternLayout pattern="%d{ISO8601} %-5level [%t] %logger{1} - %msg%notEmpty{ %X}%n%ex"/>
      <SizeBasedTriggeringPolicy size="64MB"/>
      <DefaultRolloverStrategy max="4"/>
    </RollingFile>
    <RollingFile name="audit" fileName="${sys:arrowraft.log.dir}/audit.log" filePattern="${sys:arrowraft.log.dir}/audit-%i.log">
      <PatternLayout pattern="%msg%n"/>
      <SizeBasedTriggeringPolicy size="64MB"/>
      <DefaultRolloverStrategy max="9"/>
    </RollingFile>
  </Appenders>
  <Loggers>
    <Logger name="arrowraft.audit" level="info" additivity="false">
      <AppenderRef ref="audit"/>
    </Logger>
    <Root level="${sys:arrowraft.log.level:-info}">
      <AppenderRef ref="file"/>
    </Root>
  </Loggers>
</Configuration>
