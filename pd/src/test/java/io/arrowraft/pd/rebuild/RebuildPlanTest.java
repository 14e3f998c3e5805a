package io.arrowraft.pd.rebuild;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.pd.StoreSurvey;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RebuildPlanTest {
  private final StoreSurvey.Builder first = report(1);
  private final StoreSurvey.Builder second = report(2);

  @Test
  void startsAboveEveryStoresGenerationAndCeilingAndTheOperatorsTimestamp() {
    first.getRecordBuilder().setGeneration(2).setTimestampCeiling(500);
    second.getRecordBuilder().setGeneration(1).setTimestampCeiling(900);
    assertThat(plan(0).generation()).isEqualTo(3);
    assertThat(plan(0).timestampFloor()).isEqualTo(901);
    assertThat(plan(Timestamps.of(2_000, 7)).timestampFloor()).isEqualTo(2_001);
  }

  @Test
  void raisesSafePointsToTheHighestThatAStoreEnforcesAndHoldsGc() {
    var copy = first.getRecordBuilder().setTimestampCeiling(1).getCopyBuilder().setVersion(9);
    copy.getMetaBuilder().setSafePoint(10);
    copy.addServiceSafePointsBuilder().setService(ByteString.copyFromUtf8("old")).setSafePoint(20);
    copy.addServiceSafePointsBuilder().setService(ByteString.copyFromUtf8("new")).setSafePoint(70);
    second.setSafePoint(50);

    RebuildPlan plan = plan(0);
    Map<String, Long> holds = new TreeMap<>();
    plan.copy()
        .getServiceSafePointsList()
        .forEach(hold -> holds.put(hold.getService().toStringUtf8(), hold.getSafePoint()));
    assertThat(plan.copy().getMeta().getSafePoint()).isEqualTo(50);
    assertThat(holds)
        .containsAllEntriesOf(Map.of("old", 50L, "new", 70L, RebuildPlan.GC_HOLD, 50L));
  }

  @Test
  void rejectsStoresWithoutRecoveryRecords() {
    assertThatThrownBy(() -> plan(0)).hasMessageContaining("has a recovery record");
  }

  private RebuildPlan plan(long timestampsAfter) {
    SortedMap<Long, ClusterSurvey.Responder> stores = new TreeMap<>();
    stores.put(1L, new ClusterSurvey.Responder("store-1", first.build()));
    stores.put(2L, new ClusterSurvey.Responder("store-2", second.build()));
    return RebuildPlan.of(
        new ClusterSurvey(stores, new TreeMap<>(), Optional.empty()),
        Set.of(),
        timestampsAfter,
        Instant.EPOCH);
  }

  private static StoreSurvey.Builder report(long storeId) {
    StoreSurvey.Builder report = StoreSurvey.newBuilder().setClusterId(7);
    report.getStoreBuilder().setId(storeId);
    report.getRecordBuilder().getCopyBuilder().getMetaBuilder().setClusterId(7);
    return report;
  }
}
