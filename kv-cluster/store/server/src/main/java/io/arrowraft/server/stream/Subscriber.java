package io.arrowraft.server.stream;

import java.util.Objects;

/**
 * Describes the consumer of a change stream.
 *
 * @param name the name under which its checkpoints are stored
 * @param bufferBytesMax maximum size of the writes buffered in memory; further writes are read from
 *     the log
 * @param wakeUp called when new events may be available after the subscription. It is called often
 *     and on apply loops, so it must not block or throw
 */
public record Subscriber(String name, int bufferBytesMax, Runnable wakeUp) {
  public Subscriber {
    Objects.requireNonNull(wakeUp, "wakeUp");
    if (name.isEmpty() || bufferBytesMax < 0) {
      throw new IllegalArgumentException(
          "A subscriber needs a name and a non-negative buffer size: name="
              + name
              + ", bufferBytesMax="
              + bufferBytesMax);
    }
  }
}
