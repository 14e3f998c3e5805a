package io.arrowraft.coprocessor.engine.output;

import java.nio.ByteBuffer;

/**
 * One encapsulated Arrow IPC record-batch message, preceded by its dictionary batches if the
 * request accepts them.
 *
 * @param message the little-endian message, from position to limit; owned by the executor and
 *     overwritten by its next call
 * @param rows the number of rows in the batch
 */
public record EncodedBatch(ByteBuffer message, int rows) {

  /** Returns a copy of the message that remains valid after the executor is closed. */
  public byte[] toByteArray() {
    byte[] bytes = new byte[message.remaining()];
    message.get(message.position(), bytes);
    return bytes;
  }
}
