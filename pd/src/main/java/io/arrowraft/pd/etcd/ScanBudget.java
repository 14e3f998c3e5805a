package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.etcdserverpb.Compare;
import io.arrowraft.proto.etcdserverpb.RangeRequest;
import io.arrowraft.proto.etcdserverpb.RequestOp;
import io.arrowraft.proto.etcdserverpb.TxnRequest;
import io.arrowraft.proto.mvccpb.KeyValue;
import java.util.List;

/**
 * Limits how many bytes one etcd transaction reads. Every member applies a transaction in a single
 * step. Without a limit, a transaction that reads the whole key space a thousand times would build
 * a response a thousand times the size of the data. The check is deterministic: it depends only on
 * the request and the replicated state.
 */
final class ScanBudget {
  private static final long BYTES_MAX = 64L << 20;

  /**
   * Fixed overhead in bytes charged for each key-value pair read, so that small pairs also use up
   * the budget.
   */
  private static final int PAIR_BYTES = 64;

  private final RangeReader reader;
  private final int requestBytes;
  private long total;
  private long largest;

  private ScanBudget(RangeReader reader, int requestBytes) {
    this.reader = reader;
    this.requestBytes = requestBytes;
  }

  /**
   * Returns whether the comparisons and reads of both branches fit the budget. The largest read is
   * not counted.
   */
  static boolean allows(TxnRequest request, RangeReader reader) {
    return new ScanBudget(reader, request.getSerializedSize()).fits(request);
  }

  private boolean fits(TxnRequest request) {
    for (Compare comparison : request.getCompareList()) {
      if (!charge(comparison.getKey(), comparison.getRangeEnd(), History.NEWEST, 0)) {
        return false;
      }
    }
    return fits(request.getSuccessList()) && fits(request.getFailureList());
  }

  private boolean fits(List<RequestOp> operations) {
    for (RequestOp operation : operations) {
      if (operation.hasRequestTxn() && !fits(operation.getRequestTxn())) {
        return false;
      }
      if (operation.hasRequestRange()) {
        RangeRequest range = operation.getRequestRange();
        long revision = range.getRevision() <= 0 ? History.NEWEST : range.getRevision();
        // Add the request size, because a read also returns the transaction's own earlier
        // writes.
        if (!charge(range.getKey(), range.getRangeEnd(), revision, requestBytes)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean charge(ByteString key, ByteString end, long revision, long extraBytes) {
    long bytes = extraBytes;
    for (KeyValue pair : reader.pairs(Span.of(key, end), revision)) {
      bytes += PAIR_BYTES + pair.getSerializedSize();
    }
    total += bytes;
    largest = Math.max(largest, bytes);
    return total - largest <= BYTES_MAX;
  }
}
