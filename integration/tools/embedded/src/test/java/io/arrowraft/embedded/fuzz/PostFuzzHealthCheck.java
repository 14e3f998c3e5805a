package io.arrowraft.embedded.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcClient;
import java.time.Duration;
import java.util.List;

/** Checks that the cluster is still fully functional after fuzzing. */
final class PostFuzzHealthCheck {
  private static final int REGIONS_MAX = 100_000;
  private static final long ONE_HOUR_MILLIS = Duration.ofHours(1).toMillis();

  private final AsyncClient client;
  private final RpcClient rpc;

  PostFuzzHealthCheck(AsyncClient client, RpcClient rpc) {
    this.client = client;
    this.rpc = rpc;
  }

  /**
   * @param name distinguishes this check's keys from those of earlier checks
   */
  void check(String name) {
    regionsCoverAllKeys();
    writesAndSplits(name);
    simpleClientCommitsNow(name);
  }

  private void regionsCoverAllKeys() {
    List<PdRegion> regions =
        client.await(client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX));
    Bytes end = Bytes.EMPTY;
    for (PdRegion region : regions) {
      assertThat(region.startKey()).as("start of region %s", region.meta()).isEqualTo(end);
      assertThat(region.id()).isPositive();
      end = region.endKey();
    }
    assertThat(end).as("end of the last region").isEqualTo(Bytes.EMPTY);
  }

  private void writesAndSplits(String name) {
    Bytes left = Bytes.ofUtf8("whole-" + name + "-1");
    Bytes right = Bytes.ofUtf8("whole-" + name + "-2");
    client.await(client.raw().put(left, left));
    client.await(client.split(KeySpace.RAW, List.of(right)));
    client.await(client.raw().put(right, right));
    assertThat(client.await(client.raw().get(left))).contains(left);
    assertThat(client.await(client.raw().get(right))).contains(right);
    client.transact(
        transaction -> {
          transaction.put(left, right);
          return null;
        });
    assertThat(client.await(client.await(client.snapshot()).get(left))).contains(right);
  }

  /**
   * Commits in one phase without a maximum commit timestamp, as simple clients do. If a store had
   * accepted a timestamp far in the future, it would commit at that time, and no client could read
   * or write the key.
   */
  private void simpleClientCommitsNow(String name) {
    ByteString key = ByteString.copyFromUtf8("whole-" + name + "-3");
    Bytes plain = Bytes.wrap(key.toByteArray());
    Timestamp start = client.await(client.timestamp());
    PrewriteResponse response = PrewriteResponse.getDefaultInstance();
    for (int tries = 0; tries < 20 && response.getOnePcCommitTs() == 0; tries++) {
      PdRegion region =
          client
              .await(client.placement().region(Bytes.wrap(Memcomparable.encode(plain))))
              .orElseThrow();
      String address =
          client
              .await(client.placement().store(region.leaderOrFirst().orElseThrow().getStoreId()))
              .orElseThrow()
              .address();
      response =
          client.await(
              rpc.call(
                  address,
                  RpcMethods.of(TikvGrpc.getKvPrewriteMethod()),
                  PrewriteRequest.newBuilder()
                      .setContext(
                          Context.newBuilder()
                              .setRegionId(region.id())
                              .setRegionEpoch(region.meta().getRegionEpoch())
                              .setPeer(region.leaderOrFirst().orElseThrow()))
                      .addMutations(Mutation.newBuilder().setOp(Op.Put).setKey(key).setValue(key))
                      .setPrimaryLock(key)
                      .setStartVersion(start.value())
                      .setLockTtl(3_000)
                      .setTryOnePc(true)
                      .build(),
                  Duration.ofSeconds(5)));
      assertThat(response.getErrorsList()).isEmpty();
    }
    long committed = new Timestamp(response.getOnePcCommitTs()).physicalMillis();
    assertThat(committed)
        .as("when a simple client's transaction was committed")
        .isBetween(start.physicalMillis(), start.physicalMillis() + ONE_HOUR_MILLIS);
    assertThat(client.await(client.await(client.snapshot()).get(plain))).contains(plain);
  }
}
