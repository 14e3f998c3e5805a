package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.proto.store.CheckConsistencyRequest;
import io.arrowraft.proto.store.CheckConsistencyResponse;
import io.arrowraft.proto.store.HashState;
import io.arrowraft.proto.store.ReplicaDigest;
import io.arrowraft.proto.store.StoreAdminGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Runs a consistency check in which a region's leader compares the region's replicas. */
@Command(
    name = "check-consistency",
    mixinStandardHelpOptions = true,
    description =
        "Check that all replicas of a region have the same data at one log index. Replicas that"
            + " differ from the majority are stopped and replaced. Exits with 0 only if every"
            + " replica returned the same hash.")
final class CheckConsistencyCommand implements Callable<Integer> {
  private static final RpcMethod<CheckConsistencyRequest, CheckConsistencyResponse> CHECK =
      RpcMethods.of(StoreAdminGrpc.getCheckConsistencyMethod());

  /** The RPC timeout, which must exceed the time that the leader waits for its peers' hashes. */
  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(60);

  @Parameters(paramLabel = "ID", description = "ID of the region to check.")
  private long id;

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    JsonNode region = pd.get("/region/id/" + id);
    JsonNode leader = region.at("/leader/store_id");
    if (leader.isMissingNode()) {
      throw new IllegalStateException(
          region.isNull()
              ? "Region " + id + " does not exist."
              : "Region " + id + " currently has no leader.");
    }
    String address = pd.get("/store/" + leader.asText()).at("/store/address").asText();
    CheckConsistencyResponse found = check(address);
    if (!found.getError().isEmpty()) {
      throw new IllegalStateException(
          "The store at " + address + " returned an error: " + found.getError());
    }
    pd.print(json(found), CheckConsistencyCommand::table);
    return found.getVerdict().equals("consistent") ? 0 : 1;
  }

  private CheckConsistencyResponse check(String address) {
    try (GrpcRpcClient stores = new GrpcRpcClient("ctl", pd.transport())) {
      long cluster = pd.get("/members").at("/header/cluster_id").asLong();
      return ClusterIdentity.of(cluster)
          .attachTo(stores)
          .call(
              address,
              CHECK,
              CheckConsistencyRequest.newBuilder().setRegionId(id).build(),
              RPC_TIMEOUT)
          .toCompletableFuture()
          .join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RpcException rpcFailure) {
        throw new IllegalStateException(
            "The request to the store at " + address + " failed: " + rpcFailure.getMessage(),
            rpcFailure);
      }
      throw failed;
    }
  }

  private static JsonNode json(CheckConsistencyResponse found) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("verdict", found.getVerdict());
    json.put("index", found.getIndex());
    for (ReplicaDigest replica : found.getReplicasList()) {
      json.withArray("replicas")
          .addObject()
          .put("peer", replica.getPeer().getId())
          .put("store", replica.getPeer().getStoreId())
          .put("state", replica.getState().name().substring(5).toLowerCase(Locale.ROOT))
          .put(
              "hash",
              replica.getState() == HashState.HASH_KNOWN
                  ? "%016x".formatted(replica.getHash())
                  : null);
    }
    return json;
  }

  private static TextTable table(JsonNode found) {
    TextTable table = new TextTable("PEER", "STORE", "STATE", "HASH", "INDEX", "VERDICT");
    for (JsonNode replica : found.path("replicas")) {
      table.row(
          replica.path("peer"),
          replica.path("store"),
          replica.path("state"),
          replica.path("hash"),
          found.path("index"),
          found.path("verdict"));
    }
    return table;
  }
}
