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
final class Transaction {
  /** A transaction whose comparisons have been evaluated. */
  private record Decided(boolean succeeded, List<RequestOp> operations, List<Decided> inner) {}

  private final EtcdState state;
  private final RangeReader reader;
  private final Decided decided;

  Transaction(EtcdState state, RangeReader reader, TxnRequest request) {
    this.state = state;
    this.reader = reader;
    this.decided = decide(request);
  }

  private Decided decide(TxnRequest request) {
    boolean holds = Comparisons.hold(request.getCompareList(), reader);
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
  Optional<Refusal> refusal() {
    return refusal(decided);
  }

  private Optional<Refusal> refusal(Decided part) {
    for (RequestOp operation : part.operations()) {
      Optional<Refusal> refusal =
          switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> refusal(operation.getRequestRange());
            case REQUEST_PUT -> refusal(operation.getRequestPut());
            default -> Optional.empty();
          };
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return part.inner().stream().map(this::refusal).flatMap(Optional::stream).findFirst();
  }

  private Optional<Refusal> refusal(RangeRequest request) {
    return state.refusalAt(request.getRevision());
  }

  private Optional<Refusal> refusal(PutRequest request) {
    if ((request.getIgnoreValue() || request.getIgnoreLease())
        && reader.pairs(Span.of(request.getKey(), ByteString.EMPTY), History.NEWEST).isEmpty()) {
      return Optional.of(Refusal.KEY_NOT_FOUND);
    }
    return request.getLease() != 0 && !state.hasLease(request.getLease())
        ? Optional.of(Refusal.LEASE_NOT_FOUND)
        : Optional.empty();
  }

  TxnResponse run(Writing writing) {
    return run(decided, writing);
  }

  private TxnResponse run(Decided part, Writing writing) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(part.succeeded());
    int inner = 0;
    for (RequestOp operation : part.operations()) {
      ResponseOp.Builder answer = response.addResponsesBuilder();
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE ->
            answer.setResponseRange(
                reader.read(operation.getRequestRange()).setHeader(header(writing)));
        case REQUEST_PUT -> {
          var put = writing.put(operation.getRequestPut());
          answer.setResponsePut(put.setHeader(header(writing)));
        }
        case REQUEST_DELETE_RANGE -> {
          var deletion = writing.delete(operation.getRequestDeleteRange());
          answer.setResponseDeleteRange(deletion.setHeader(header(writing)));
        }
        case REQUEST_TXN -> answer.setResponseTxn(run(part.inner().get(inner++), writing));
        case REQUEST_NOT_SET -> {
          // Rejected by validation before the proposal.
        }
      }
    }
    return response.setHeader(header(writing)).build();
  }

  private static ResponseHeader header(Writing writing) {
    return ResponseHeader.newBuilder().setRevision(writing.now()).build();
  }
}
