package io.arrowraft.catalog.record;

import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.proto.grants.DelegatedRequest;
import io.arrowraft.proto.grants.DelegatedResponse;
import io.arrowraft.proto.grants.GrantsGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.table.TableName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The catalog operations that a store performs for a client that is restricted by grants. */
public final class DelegatedCalls {
  private static final RpcMethod<DelegatedRequest, DelegatedResponse> RESERVE =
      RpcMethods.of(GrantsGrpc.getReserveTableIdMethod());
  private static final RpcMethod<DelegatedRequest, DelegatedResponse> RUN =
      RpcMethods.of(GrantsGrpc.getRunSchemaChangeMethod());
  private static final DelegatedResponse UNRESTRICTED = DelegatedResponse.getDefaultInstance();

  private DelegatedCalls() {}

  /**
   * Allocates an id for a table that will be published as {@code name}. It uses a transaction of
   * its own, so that unrelated changes of the catalog do not conflict on the counter.
   */
  public static CompletableFuture<Long> takeTableId(Transactions transactions, TableName name) {
    return call(transactions, RESERVE, name)
        .thenCompose(
            response ->
                response.getDelegated()
                    ? CompletableFuture.completedFuture(response.getTableId())
                    : transactions.retrying(MetaCounter::takeTableId));
  }

  /**
   * Has a store start the oldest pending schema change of a table.
   *
   * @return false if this client is not restricted, and must run the change itself
   */
  public static CompletableFuture<Boolean> runSchemaChange(
      Transactions transactions, TableName name) {
    return call(transactions, RUN, name).thenApply(DelegatedResponse::getDelegated);
  }

  private static CompletableFuture<DelegatedResponse> call(
      Transactions transactions,
      RpcMethod<DelegatedRequest, DelegatedResponse> method,
      TableName name) {
    if (!transactions.usesTls()) {
      return CompletableFuture.completedFuture(UNRESTRICTED);
    }
    DelegatedRequest request =
        DelegatedRequest.newBuilder().setNamespace(name.namespace()).setTable(name.name()).build();
    return transactions
        .call(
            MetaKeys.tables(),
            new RegionRequest<>(
                method,
                context -> request,
                response ->
                    Optional.of(response.getRegionError()).filter(is -> response.hasRegionError())))
        .exceptionallyCompose(
            failure ->
                Async.cause(failure).getCause() instanceof RpcException rpc
                        && rpc.status() == RpcStatus.UNIMPLEMENTED
                    ? CompletableFuture.completedFuture(UNRESTRICTED)
                    : CompletableFuture.failedFuture(failure));
  }
}
