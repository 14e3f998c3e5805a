package io.arrowraft.embedded.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.proto.kvrpcpb.UnsafeDestroyRangeRequest;
import io.arrowraft.proto.pd.FenceStoreRequest;
import io.arrowraft.proto.raft.MessageBatch;
import io.arrowraft.proto.raft.SnapshotPiece;

/**
 * Identifies the requests that the fuzzer must not send, because they would legitimately destroy
 * the test's data or cluster.
 */
final class FuzzExclusions {
  private FuzzExclusions() {}

  static boolean excludes(Message request) {
    if (request instanceof UnsafeDestroyRangeRequest destroy) {
      // UnsafeDestroyRange is not confined to the fuzzer's region, so exclude ranges that would
      // delete the test's own data.
      ByteString own = ByteString.copyFromUtf8(Variables.OWN_KEYS);
      return ByteString.unsignedLexicographicalComparator().compare(destroy.getStartKey(), own) < 0;
    }
    if (request instanceof FenceStoreRequest fence) {
      // A store that has briefly lost contact would accept it, and retire the placement driver.
      return fence.getGeneration() > 0;
    }
    if (request instanceof MessageBatch batch) {
      return batch.getEnvelopesList().stream().anyMatch(each -> hasLaterTerm(each.getMessage()));
    }
    return request instanceof SnapshotPiece piece
        && hasLaterTerm(piece.getHeader().getEnvelope().getMessage());
  }

  /**
   * Returns whether a Raft message has a term above 1. Such messages are excluded because Raft does
   * not tolerate Byzantine nodes: a replica follows any node that has a later term.
   */
  private static boolean hasLaterTerm(io.arrowraft.proto.raft.Message message) {
    return message.getTerm() > 1;
  }
}
