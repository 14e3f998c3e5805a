package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.etcdserverpb.PutRequest;
import io.arrowraft.proto.etcdserverpb.RangeRequest;
import io.arrowraft.proto.etcdserverpb.RequestOp;
import io.arrowraft.proto.etcdserverpb.ResponseHeader;
import io.arrowraft.proto.etcdserverpb.ResponseOp;
import io.arrowraft.proto.etcdserverpb.TxnRequest;
import io.arrowraft.proto.etcdserverpb.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Executes one etcd transaction in three phases. It first evaluates all comparisons, including
 * nested ones, against the initial state. It then validates the selected operations, and finally
 * runs them.
 */
final class EtcdTransaction {
  /** A transaction whose comparisons have been evaluated. */
  private record Decided(boolean succeeded, List<RequestOp> operations, List<Decided> inner) {}

  private final EtcdState state;
  private final RangeReader reader;
  private final Decided decided;

  EtcdTransaction(EtcdState state, RangeReader reader, TxnRequest request) {
    this.state = state;
    this.reader = reader;
    this.decided = decide(request);
  }

  private Decided decide(TxnRequest request) {
    boolean holds = Comparisons.allHold(request.getCompareList(), reader);
    List<RequestOp> operations = holds ? request.getSuccessList() : request.getFailureList();
    List<Decided> inner = new ArrayList<>();
    for (RequestOp operation : operations) {
      if (operation.hasRequestTxn()) {
        inner.add(decide(operation.getRequestTxn()));
      }
    }
    return new Decided(holds, operations, inner);
  }

  /** Returns the reason for rejecting the whole transaction, or empty if it can run. */
  Optional<EtcdError> error() {
    return error(decided);
  }

  private Optional<EtcdError> error(Decided part) {
    for (RequestOp operation : part.operations()) {
      Optional<EtcdError> error =
          switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> error(operation.getRequestRange());
            case REQUEST_PUT -> error(operation.getRequestPut());
            default -> Optional.empty();
          };
      if (error.isPresent()) {
        return error;
      }
    }
    return part.inner().stream().map(this::error).flatMap(Optional::stream).findFirst();
  }

  private Optional<EtcdError> error(RangeRequest request) {
    return state.readErrorAt(request.getRevision());
  }

  private Optional<EtcdError> error(PutRequest request) {
    if ((request.getIgnoreValue() || request.getIgnoreLease())
        && reader.pairs(Span.of(request.getKey(), ByteString.EMPTY), History.NEWEST).isEmpty()) {
      return Optional.of(EtcdError.KEY_NOT_FOUND);
    }
    return request.getLease() != 0 && !state.hasLease(request.getLease())
        ? Optional.of(EtcdError.LEASE_NOT_FOUND)
        : Optional.empty();
  }

  TxnResponse run(RevisionWriter writing) {
    return run(decided, writing);
  }

  private TxnResponse run(Decided part, RevisionWriter writing) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(part.succeeded());
    int inner = 0;
    for (RequestOp operation : part.operations()) {
      ResponseOp.Builder result = response.addResponsesBuilder();
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE ->
            result.setResponseRange(
                reader.read(operation.getRequestRange()).setHeader(header(writing)));
        case REQUEST_PUT -> {
          var put = writing.put(operation.getRequestPut());
          result.setResponsePut(put.setHeader(header(writing)));
        }
        case REQUEST_DELETE_RANGE -> {
          var deletion = writing.delete(operation.getRequestDeleteRange());
          result.setResponseDeleteRange(deletion.setHeader(header(writing)));
        }
        case REQUEST_TXN -> result.setResponseTxn(run(part.inner().get(inner++), writing));
        case REQUEST_NOT_SET -> {
          // Unreachable: validation rejects an empty operation before the transaction is
          // proposed.
        }
      }
    }
    return response.setHeader(header(writing)).build();
  }

  private static ResponseHeader header(RevisionWriter writing) {
    return ResponseHeader.newBuilder().setRevision(writing.currentRevision()).build();
  }
}
