package io.arrowraft.raft.transport;

import io.arrowraft.keys.Bytes;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.Message;
import java.util.Objects;

/**
 * A Raft message with its routing information.
 *
 * @param owner metadata attached by the sender's state machine, such as the region's epoch
 */
public record RaftEnvelope(
    long groupId, long fromStore, long toStore, Message message, Bytes owner) {
  /** Estimated size of a message without its entries. */
  private static final long OVERHEAD_BYTES = 128;

  public RaftEnvelope {
    Objects.requireNonNull(message, "message");
    Objects.requireNonNull(owner, "owner");
  }

  /** Returns the estimated memory size of the message, for enforcing queue limits. */
  public long byteSize() {
    return OVERHEAD_BYTES
        + (message instanceof Message.AppendRequest append ? Entry.sizeBytes(append.entries()) : 0);
  }
}
