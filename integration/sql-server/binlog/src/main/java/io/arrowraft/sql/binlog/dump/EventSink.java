package io.arrowraft.sql.binlog.dump;

import java.io.IOException;

/** The connection to a consumer of the binlog. Calls block while the consumer does not read. */
public interface EventSink {
  /** Sends or buffers one whole event. */
  void send(byte[] event) throws IOException;

  /** Sends the buffered events. */
  void flush() throws IOException;
}
