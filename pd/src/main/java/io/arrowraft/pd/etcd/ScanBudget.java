package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.etcdserverpb.Compare;
import io.arrowraft.proto.etcdserverpb.RangeRequest;
import io.arrowraft.proto.etcdserverpb.RequestOp;
import io.arrowraft.proto.etcdserverpb.TxnRequest;
import io.arrowraft.proto.mvccpb.KeyValue;
import java.util.List;

/**
 * Limits how much one transaction reads. Every member applies a transaction in a single step, and
 * one with a thousand reads of the whole key space would build a response a thousand times the size
 * of the data. The result depends only on the request and the replicated state.
 */
final class ScanBudget {
  private static final long BYTES_MAX = 64L << 20;

  /** Charged for each pair, so that many small pairs count too. */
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
        // A read also sees what the transaction itself has written before it.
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
