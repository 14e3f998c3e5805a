package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.TikvFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChangeRequestsTest {
  private final TikvFixture store = new TikvFixture();

  @AfterEach
  void close() {
    store.close();
  }

  private void write(String key, String value, long startTs, long commitTs) {
    assertThat(store.prewriteNow(startTs, key, put(key, value)).getErrorsList()).isEmpty();
    CommitRequest commit =
        CommitRequest.newBuilder()
            .setContext(context())
            .setStartVersion(startTs)
            .setCommitVersion(commitTs)
            .addKeys(utf8(key))
            .build();
    assertThat(store.call(TikvGrpc.getKvCommitMethod(), commit).hasError()).isFalse();
  }

  private ScanChangesResponse changes(ScanChangesRequest.Builder request) {
    store.placementTimestamp().set(request.getVersion());
    return store.changes(request);
  }

  private static ScanChangesRequest.Builder between(long after, long upTo) {
    return ScanChangesRequest.newBuilder().setAfterVersion(after).setVersion(upTo);
  }

  @Test
  void returnsChangesCommittedBetweenTwoTimestamps() {
    write("a", "1", 10, 20);
    write("a", "2", 30, 40);
    write("b", "3", 50, 60);
    assertThat(changes(between(20, 50).setPreviousValues(true)).getChangesList())
        .containsExactly(
            Change.newBuilder()
                .setKey(utf8("a"))
                .setStartVersion(30)
                .setCommitVersion(40)
                .setValue(utf8("2"))
                .setPreviousValue(utf8("1"))
                .build());
    // The scan raised the max timestamp, so any commit timestamp that the store computes later is
    // above the scanned interval.
    assertThat(store.services().memoryLocks().maxTimestamp()).isEqualTo(50);
  }

  @Test
  void returnsLockThatMayCommitWithinInterval() {
    write("a", "1", 10, 20);
    assertThat(store.prewriteNow(30, "b", put("b", "2")).getErrorsList()).isEmpty();
    assertThat(changes(between(0, 25)).getChangesCount()).isEqualTo(1);
    ScanChangesResponse blocked = changes(between(0, 40));
    assertThat(blocked.getChangesList()).isEmpty();
    assertThat(blocked.getErrors(0).getLocked().getKey()).isEqualTo(utf8("b"));
    assertThat(changes(between(0, 40).setEndKey(utf8("b"))).getChangesCount()).isEqualTo(1);
  }

  @Test
  void rejectsIntervalThatNeedsVersionsBelowSafePoint() {
    write("a", "1", 10, 20);
    store.regions().raiseSafePoint(100);
    assertThat(changes(between(99, 200)).getErrors(0).getSafePointPassed().getSafePoint())
        .isEqualTo(100);
    assertThat(changes(between(100, 200)).getErrorsList()).isEmpty();
    assertThat(changes(between(0, 200).setNewestOnly(true)).getChangesCount()).isEqualTo(1);
    assertThat(changes(between(0, 99).setNewestOnly(true)).getErrorsCount()).isEqualTo(1);
  }

  @Test
  void rejectsUnboundedOrReversedInterval() {
    assertThat(changes(between(0, -1)).getErrors(0).getAbort())
        .contains("an end timestamp below the maximum");
    assertThat(changes(between(9, 8)).getErrors(0).getAbort()).contains("start 9 and end 8");
  }
}
