package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.e2e.SharedTestCluster;
import io.arrowraft.proto.activity.ActivityGrpc;
import io.arrowraft.proto.activity.CancelQueryRequest;
import io.arrowraft.proto.activity.ListQueriesRequest;
import io.arrowraft.proto.activity.QuerySummary;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.Test;

/** Tests that the stores list a query under its Spark application, and can cancel it. */
class SparkCancellationIT extends GuestTableTestBase {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void cancelledQueryFailsDespiteTaskRetriesAndTheNextQuerySucceeds(SharedTestCluster cluster) {
    List<String> stores = List.copyOf(cluster.storeAddresses());
    long tableId = guests.schema().tableId();
    long clusterId = client.await(client.placement().clusterId());
    String application = spark().sparkContext().applicationId();
    // The subquery cancels its own query, before the outer scan starts.
    UDF1<Long, Long> cancel =
        id -> {
          cancelQueryOn(clusterId, stores, tableId, application);
          return id;
        };
    spark().udf().register("cancel", cancel, DataTypes.LongType);

    assertThatThrownBy(
            () ->
                texts(
                    "SELECT city FROM $t WHERE seat + 1 > (SELECT cancel(max(length(city) + id)) FROM $t)"))
        .isInstanceOfSatisfying(
            SparkThrowable.class,
            failure -> assertThat(failure.getCondition()).isEqualTo("TIKV_QUERY_CANCELLED"))
        .hasMessageContaining("cancelled by an administrator");

    assertThat(texts("SELECT city FROM $t")).hasSize(4);
  }

  private static void cancelQueryOn(
      long clusterId, List<String> stores, long tableId, String application) {
    try (GrpcRpcClient transport = new GrpcRpcClient("test", GrpcTransportOptions.defaults())) {
      RpcClient rpc = ClusterIdentity.of(clusterId).attachTo(transport);
      List<QuerySummary> parts = new ArrayList<>();
      for (String store : stores) {
        rpc
            .call(
                store,
                RpcMethods.of(ActivityGrpc.getListQueriesMethod()),
                ListQueriesRequest.getDefaultInstance(),
                TIMEOUT)
            .toCompletableFuture()
            .join()
            .getQueriesList()
            .stream()
            .filter(query -> query.getScans(0).getTableId() == tableId)
            .filter(
                query ->
                    query
                        .getOrigin()
                        .getCaller()
                        .startsWith("spark:guests (" + application + ", execution "))
            .forEach(parts::add);
      }
      assertThat(parts.stream().map(QuerySummary::getId).distinct()).hasSize(1);
      CancelQueryRequest request =
          CancelQueryRequest.newBuilder().setId(parts.get(0).getId()).build();
      for (String store : stores) {
        rpc.call(store, RpcMethods.of(ActivityGrpc.getCancelQueryMethod()), request, TIMEOUT)
            .toCompletableFuture()
            .join();
      }
    }
  }
}
