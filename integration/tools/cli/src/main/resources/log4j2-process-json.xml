<?xml version="1.0" encoding="UTF-8"?>
<!-- Like log4j2-process.xml, but writes one JSON object per line for machine processing.
     An event's key-value pairs are in the object "fields". -->
<Configuration status="error" shutdownHook="disable">
  <Appenders>
    <RollingFile name="file" fileName="${sys:arrowraft.log.dir}/arrowraft.log" filePattern="${sys:arrowraft.log.dir}/arrowraft-%i.log">
      <JsonTemplateLayout eventTemplateUri="classpath:log4j2-process-template.json"/>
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
