package io.arrowraft.runtime.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks the effect classification (read, write, range deletion and so on) of every call that a
 * client can reach. When a client call is added to {@code roles.txt}, this test fails until the
 * call's most severe effect has been reviewed and recorded here too.
 */
class CallEffectsTest {
  private static final Caller CLIENT = CertificateNames.defaults().caller("spark", "node");

  private final Map<String, AccessRule> rules = RoleTable.instance().all();

  private static String reviewed(Effect effect) {
    return switch (effect) {
      case READ ->
          """
          Tikv/KvGet Tikv/KvScan Tikv/KvBatchGet Tikv/KvScanLock Tikv/KvBufferBatchGet
          SqlServers/CollectSqlReports
          Tikv/GetLockWaitInfo Tikv/MvccGetByKey Tikv/MvccGetByStartTs Tikv/RawGet Tikv/RawBatchGet
          Tikv/RawScan Tikv/RawBatchScan Tikv/RawGetKeyTTL Tikv/RawChecksum Tikv/RawCoprocessor
          Tikv/Coprocessor Tikv/BatchCoprocessor Tikv/CoprocessorStream History/ScanChanges
          StaleReads/ListClosedTimestamps
          Tikv/ReadIndex Tikv/GetStoreSafeTS Tikv/GetHealthFeedback ImportSST/GetMode PD/GetMembers
          PD/IsBootstrapped PD/GetClusterConfig PD/GetStore PD/GetAllStores PD/GetRegion
          PD/GetPrevRegion PD/GetRegionByID PD/ScanRegions PD/BatchScanRegions PD/QueryRegion
          PD/GetOperator PD/GetGCSafePoint Keyspace/LoadKeyspace Keyspace/WatchKeyspaces
          Keyspace/GetAllKeyspaces MetaStorage/Get MetaStorage/Watch KV/Range Watch/Watch
          Lease/LeaseTimeToLive Lease/LeaseLeases Cluster/MemberList Maintenance/Status
          Auth/AuthStatus Auth/Authenticate Auth/UserList Auth/RoleList Statistics/RangeStatistics
          Statistics/LastRecovery Statistics/ClockLeads Statistics/ListRewrites Routes/Probe
          """;
      case WRITE ->
          """
          Tikv/KvPrewrite Tikv/KvCommit Tikv/KvCleanup Tikv/KvBatchRollback Tikv/KvResolveLock
          Tikv/KvCheckTxnStatus Tikv/KvCheckSecondaryLocks Tikv/KvPessimisticLock
          Tikv/KVPessimisticRollback Tikv/KvFlush Tikv/KvTxnHeartBeat Tikv/RawPut Tikv/RawBatchPut
          Tikv/RawDelete Tikv/RawBatchDelete Tikv/RawCompareAndSwap Tikv/BatchCommands
          ImportSST/Write ImportSST/RawWrite ImportSST/Ingest ImportSST/MultiIngest
          ImportCopies/CopyToReplicas Grants/RunSchemaChange
          """;
      case ADVISE ->
          """
          Tikv/BroadcastTxnStatus Tikv/SplitRegion ImportSST/SwitchMode PD/ScatterRegion
          PD/SplitRegions Jobs/ReportJob SqlServers/PollSqlRequest
          """;
      case RESERVE ->
          """
          PD/Tso PD/GetMinTS PD/UpdateServiceGCSafePoint SchemaLeases/AcquireSchemaLease
          SchemaLeases/RevokeSchemaLeases SchemaLeases/WatchSchemaLeases
          SchemaLeases/ReleaseSchemaLeases Grants/ReserveTableId
          """;
      case DELETE_RANGE ->
          """
          Tikv/KvDeleteRange Tikv/UnsafeDestroyRange
          """;
      case RAW_DELETE_RANGE ->
          """
          Tikv/RawDeleteRange
          """;
      case GC ->
          """
          Tikv/KvGC PD/UpdateGCSafePoint
          """;
      case ETCD_WRITE ->
          """
          MetaStorage/Put MetaStorage/Delete KV/Put KV/DeleteRange KV/Txn Lease/LeaseGrant
          Lease/LeaseRevoke Lease/LeaseKeepAlive
          """;
    };
  }

  @Test
  void everyClientAccessibleMethodHasItsReviewedEffect() {
    for (Effect effect : Effect.values()) {
      List<String> listed =
          rules.keySet().stream()
              .filter(
                  call ->
                      !call.contains(" ") && rules.get(call).effect().equals(Optional.of(effect)))
              .filter(call -> effect.isDestructive() || CLIENT.may(rules.get(call)))
              .map(call -> call.substring(call.lastIndexOf('.') + 1))
              .toList();

      assertThat(listed)
          .as("%s", effect)
          .containsExactlyInAnyOrder(reviewed(effect).strip().split("\\s+"));
    }
  }

  @Test
  void clientsMayOnlyReadOverHttp() {
    assertThat(rules.keySet())
        .filteredOn(call -> call.contains(" ") && rules.get(call).effect().isPresent())
        .isNotEmpty()
        .allMatch(call -> call.startsWith("GET ") && rules.get(call).effect().get() == Effect.READ);
  }

  @Test
  void monitorReadsMetricsAndStatusButNoDataOrKeys() {
    Caller monitor =
        new CertificateNames(
                List.of("spark"),
                List.of(),
                List.of(),
                List.of("prometheus"),
                true,
                List.of(Effect.GC))
            .caller("prometheus", "node");

    assertThat(rules.keySet())
        .filteredOn(call -> monitor.may(rules.get(call)))
        .contains("GET /metrics", "GET /status", "GET /pd/api/v1/stores")
        .doesNotContain("GET /regions", "GET /pd/api/v1/regions", "GET /pd/api/v1/operators")
        .noneMatch(call -> call.startsWith("tikvpb.") || call.startsWith("pdpb."))
        .allMatch(call -> rules.get(call).effect().equals(Optional.of(Effect.READ)));
  }

  @Test
  void clientsHaveNoDestructiveCallByDefault() {
    rules.forEach(
        (call, rule) ->
            assertThat(CLIENT.may(rule))
                .as(call)
                .isEqualTo(
                    rule.role().compareTo(Role.CLIENT) <= 0
                        && rule.effect().filter(effect -> !effect.isDestructive()).isPresent()));
  }

  @Test
  void permissionGrantsOnlyItsOwnCallsAndOnlyToClients() {
    CertificateNames names =
        new CertificateNames(
            List.of("spark"), List.of(), List.of(), List.of(), true, List.of(Effect.DELETE_RANGE));
    Caller permitted = names.caller("spark", "node");

    assertThat(rules.keySet())
        .filteredOn(call -> permitted.may(rules.get(call)) && !CLIENT.may(rules.get(call)))
        .containsExactly("tikvpb.Tikv/KvDeleteRange", "tikvpb.Tikv/UnsafeDestroyRange");
    assertThat(rules.values()).noneMatch(names.caller("stranger", "node")::may);
    assertThat(Effect.permissions())
        .containsExactly("delete-range", "raw-delete-range", "gc", "etcd-write");
  }

  @Test
  void rejectsClientRuleWithoutEffectOrWithDestructiveEffect() {
    assertThatThrownBy(() -> new RoleTable(List.of("client tikvpb.Tikv/New")))
        .hasMessageContaining("must specify its effect");
    assertThatThrownBy(() -> new RoleTable(List.of("client delete-range tikvpb.Tikv/New")))
        .hasMessageContaining("requires the role administrator");
  }
}
