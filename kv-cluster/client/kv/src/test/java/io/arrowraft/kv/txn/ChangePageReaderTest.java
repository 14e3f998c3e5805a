package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.NotLeader;
import io.arrowraft.proto.history.RegionChanges;
import io.arrowraft.proto.history.RegionVersion;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangePageReaderTest extends TransactionFixture {
  private List<String> changes(ChangeRange range) {
    List<String> found = new ArrayList<>();
    Optional<ChangeRange> left = Optional.of(range);
    while (left.isPresent()) {
      ChangePage page = world.await(client.transactions().changes(left.get()));
      page.changes()
          .forEach(
              change ->
                  found.add(
                      text(change.key())
                          + ": "
                          + change.previous().map(TransactionFixture::text).orElse("")
                          + " -> "
                          + change.value().map(TransactionFixture::text).orElse("")));
      left = page.rest();
    }
    return found;
  }

  private ChangeRange all(Timestamp after) {
    Timestamp now = world.await(client.timestamp());
    return ChangeRange.of(Bytes.EMPTY, Bytes.EMPTY, after, now);
  }

  private void delete(String key) {
    OptimisticTransaction transaction = begin();
    transaction.delete(key(key));
    world.await(transaction.commit());
  }

  @Test
  void readsChangesAcrossRegions() {
    cluster.split(KeySpace.TRANSACTIONAL, "b", "b5", "c", "d");
    cluster.split(KeySpace.RAW, "bbbbbbbb");
    put("a", "1");
    Timestamp before = put("b", "1");
    put("b", "2");
    put("b", "3");
    put("d", "1");
    delete("a");

    assertThat(changes(all(before).withPreviousValues()))
        .containsExactly("a: 1 -> ", "b: 2 -> 3", "b: 1 -> 2", "d:  -> 1");
    assertThat(changes(all(before).withPreviousValues().newestOnes()))
        .containsExactly("a: 1 -> ", "b: 1 -> 3", "d:  -> 1");
    assertThat(changes(ChangeRange.of(key("b"), key("c"), Timestamp.ZERO, before)))
        .containsExactly("b:  -> 1");
  }

  /** Store 1 reports no changes in term 5. Store 2 agrees. A term of 0 omits store 3's replica. */
  @ParameterizedTest
  @CsvSource({"5, 0", "6, 1", "0, 1"})
  void acceptsLeaderWithoutLeaseOnlyIfAllReplicasHaveItsTerm(long termOfStore3, int changes) {
    cluster.split(KeySpace.TRANSACTIONAL, "b", "c");
    Timestamp before = put("a", "1");
    put("c", "1");
    cluster.script(
        (store, request) -> {
          if (!(request instanceof ScanChangesRequest scan) || scan.getRegionsCount() == 0) {
            return Optional.empty();
          }
          ScanChangesResponse.Builder response = ScanChangesResponse.newBuilder();
          if (store == 1) {
            for (RegionVersion region : scan.getRegionsList()) {
              RegionChanges.Builder none =
                  response.addRegionsBuilder().setRegionId(region.getId()).setTerm(5);
              none.addMustConfirmBuilder().setId(2).setStoreId(2);
              none.addMustConfirmBuilder().setId(3).setStoreId(3);
            }
          } else if (store == 2 || termOfStore3 != 0) {
            response.addReplicasBuilder().setPeerId(store).setTerm(store == 2 ? 5 : termOfStore3);
          }
          return Optional.of(response.build());
        });

    assertThat(changes(all(before))).hasSize(changes);
  }

  @Test
  void retriesAfterRegionErrorsAndLostResponse() {
    put("a", "1");
    put("c", "1");
    cluster.regionError(
        "ScanChanges",
        Error.getDefaultInstance(),
        () -> cluster.split(KeySpace.TRANSACTIONAL, "b"));
    cluster.regionError(
        "ScanChanges", Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()).build());
    cluster.fault("ScanChanges", FakeCluster.Fault.LOSE_ANSWER);
    assertThat(changes(all(Timestamp.ZERO))).containsExactly("a:  -> 1", "c:  -> 1");
  }

  /**
   * A transaction that holds a lock during a change query must get a commit timestamp after the
   * queried interval.
   */
  @Test
  void pushesLiveTransactionPastReadInterval() {
    Timestamp before = put("a", "1");
    Timestamp start = world.await(client.timestamp());
    cluster.lockOfLiveTransaction("a", start);
    ChangeRange range = all(before);
    assertThat(changes(range)).isEmpty();
    assertThat(cluster.locks()).isEqualTo(1);
  }
}
