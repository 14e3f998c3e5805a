package io.arrowraft.server.grants;

import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.FlushResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.runtime.security.GrantAuthority.Denial;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Turns the puts of a user that may only insert into inserts. Clients send puts for new rows too,
 * such as rows with a generated id.
 *
 * @param keys the keys that must not exist, each with the denial to report if it does
 */
record InsertOnly(Map<Bytes, Denial> keys) {
  /** Returns a prewrite or flush in which the mutations of the keys are inserts. */
  Message restrict(Message request) {
    if (request instanceof FlushRequest flush) {
      return flush.toBuilder()
          .clearMutations()
          .addAllMutations(restrict(flush.getMutationsList()))
          .build();
    }
    PrewriteRequest prewrite = (PrewriteRequest) request;
    return prewrite.toBuilder()
        .clearMutations()
        .addAllMutations(restrict(prewrite.getMutationsList()))
        .build();
  }

  private List<Mutation> restrict(List<Mutation> mutations) {
    return mutations.stream()
        .map(
            each ->
                each.getOp() == Op.Put && keys.containsKey(RequestAccesses.bytes(each.getKey()))
                    ? each.toBuilder().setOp(Op.Insert).build()
                    : each)
        .toList();
  }

  Optional<Denial> denialIn(Message response) {
    List<KeyError> errors =
        response instanceof FlushResponse flush
            ? flush.getErrorsList()
            : ((PrewriteResponse) response).getErrorsList();
    return errors.stream()
        .filter(KeyError::hasAlreadyExist)
        .map(error -> keys.get(RequestAccesses.bytes(error.getAlreadyExist().getKey())))
        .filter(Objects::nonNull)
        .findFirst();
  }
}
