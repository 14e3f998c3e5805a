package io.arrowraft.e2e;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.common.exception.RegionException;
import org.tikv.common.exception.TiClientInternalException;
import org.tikv.common.util.Pair;
import org.tikv.kvproto.Kvrpcpb;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;
import org.tikv.txn.KVClient;

/** Tests that the unmodified official TiKV Java client works with the cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OfficialClientIT {
  private LocalCluster cluster;

  @BeforeAll
  void start(@TempDir Path data) throws Exception {
    cluster = LocalCluster.start(data, 3);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void putsGetsScansAndDeletesRawPairs() throws Exception {
    try (TiSession session = session(TiConfiguration.createRawDefault(cluster.pdAddress()));
        RawKVClient raw = session.createRawClient()) {
      raw.put(bytes("raw-1"), bytes("one"));
      raw.put(bytes("raw-2"), bytes("two"));
      raw.put(bytes("raw-3"), ByteString.EMPTY);
      assertThat(raw.get(bytes("raw-1"))).contains(bytes("one"));
      assertThat(raw.get(bytes("raw-3"))).contains(ByteString.EMPTY);
      assertThat(raw.get(bytes("raw-4"))).isEmpty();
      assertThat(keys(raw.scan(bytes("raw-"), bytes("raw."), 10)))
          .containsExactly("raw-1", "raw-2", "raw-3");
      assertThat(keys(raw.scan(bytes("raw-2"), 2))).startsWith("raw-2", "raw-3");
      raw.delete(bytes("raw-2"));
      assertThat(raw.get(bytes("raw-2"))).isEmpty();
    }
  }

  @Test
  void putsGetsAndDeletesRawPairsInBatches() throws Exception {
    try (TiSession session = session(TiConfiguration.createRawDefault(cluster.pdAddress()));
        RawKVClient raw = session.createRawClient()) {
      Map<ByteString, ByteString> pairs = new LinkedHashMap<>();
      for (int i = 0; i < 500; i++) {
        pairs.put(bytes("batch-%04d".formatted(i)), bytes("value-" + i));
      }
      raw.batchPut(pairs);
      List<ByteString> requested = new ArrayList<>(pairs.keySet());
      assertThat(
              raw.batchGet(requested).stream()
                  .collect(Collectors.toMap(Kvrpcpb.KvPair::getKey, Kvrpcpb.KvPair::getValue)))
          .isEqualTo(pairs);
      raw.batchDelete(requested.subList(0, 250));
      assertThat(raw.batchGet(requested)).hasSize(250);
      raw.deleteRange(bytes("batch-"), bytes("batch."));
      assertThat(raw.scan(bytes("batch-"), bytes("batch."), 1_000)).isEmpty();
    }
  }

  @Test
  void commitsInTwoPhasesAndReadsAtOldAndNewTimestamps() throws Exception {
    try (TiSession session = session(TiConfiguration.createDefault(cluster.pdAddress()));
        KVClient reader = session.createKVClient()) {
      Map<String, String> first = pairs("txn", "first");
      OfficialTransaction.commit(session, first);
      long between = session.getTimestamp().getVersion();
      OfficialTransaction.commit(session, pairs("txn", "second"));
      long after = session.getTimestamp().getVersion();

      assertThat(reader.get(bytes("txn-007"), between)).isEqualTo(bytes("first-7"));
      assertThat(reader.get(bytes("txn-007"), after)).isEqualTo(bytes("second-7"));
      assertThat(values(scan(reader, bytes("txn-"), bytes("txn."), between)))
          .containsExactlyElementsOf(first.values());
      assertThat(
              reader.batchGet(
                  OfficialTransaction.backoff(),
                  // The client sorts this list in place.
                  first.keySet().stream()
                      .map(OfficialClientIT::bytes)
                      .collect(Collectors.toCollection(ArrayList::new)),
                  between))
          .hasSize(first.size());
    }
  }

  @Test
  void resolvesSecondaryLocksOfCommittedPrimary() throws Exception {
    try (TiSession session = session(TiConfiguration.createDefault(cluster.pdAddress()));
        KVClient reader = session.createKVClient()) {
      Map<String, String> pairs = pairs("forgot", "value");
      try (OfficialTransaction forgetful = OfficialTransaction.begin(session, pairs)) {
        forgetful.prewrite().commitPrimary();
      }
      long now = session.getTimestamp().getVersion();
      assertThat(reader.get(bytes("forgot-013"), now)).isEqualTo(bytes("value-13"));
      assertThat(values(scan(reader, bytes("forgot-"), bytes("forgot."), now)))
          .containsExactlyElementsOf(pairs.values());
    }
  }

  @Test
  void ingestsRawPairsFromSstFiles() throws Exception {
    TiConfiguration configuration = TiConfiguration.createRawDefault(cluster.pdAddress());
    try (TiSession session = session(configuration);
        RawKVClient raw = session.createRawClient()) {
      List<Pair<ByteString, ByteString>> pairs = sorted("ingest-raw");

      raw.ingest(pairs);

      for (Pair<ByteString, ByteString> pair : pairs) {
        assertThat(raw.get(pair.first)).contains(pair.second);
      }
      assertThat(raw.scan(bytes("ingest-raw-"), bytes("ingest-raw."), 10_000))
          .hasSize(pairs.size());
    }
  }

  /**
   * With API V1, the client sends each ingested pair's TTL as a duration, without the time from
   * which it counts.
   */
  @Test
  void ingestsRawPairsThatExpire() throws Exception {
    try (TiSession session = session(TiConfiguration.createRawDefault(cluster.pdAddress()));
        RawKVClient raw = session.createRawClient()) {
      raw.ingest(sorted("ingest-ttl"), 3_600L);

      assertThat(raw.getKeyTTL(bytes("ingest-ttl-01999")).orElseThrow()).isBetween(3_000L, 3_600L);
    }
  }

  /**
   * Regression test for tikv#9012: the client always requests 10,240 pairs from the start key,
   * regardless of the range's end.
   */
  @Test
  void scansSmallRangeWhenFollowingDataExceedsResponseLimit() throws Exception {
    try (TiSession session = session(TiConfiguration.createDefault(cluster.pdAddress()));
        KVClient reader = session.createKVClient()) {
      String megabytes = "x".repeat(4 << 20);
      for (int i = 0; i < 18; i++) {
        OfficialTransaction.commit(session, Map.of("large-%02d".formatted(i), megabytes));
      }
      long now = session.getTimestamp().getVersion();
      assertThat(keys(scan(reader, bytes("large-00"), bytes("large-02"), now)))
          .containsExactly("large-00", "large-01");
    }
  }

  /**
   * Regression test for tidb#57769. Java has no unsigned long, so a client may read at {@code
   * Long.MAX_VALUE}, which is a timestamp in the far future.
   */
  @Test
  void readAtLongMaxValueDoesNotAffectLaterTransactions() throws Exception {
    try (TiSession session = session(TiConfiguration.createDefault(cluster.pdAddress()));
        KVClient reader = session.createKVClient()) {
      assertThatThrownBy(() -> reader.get(bytes("future"), Long.MAX_VALUE))
          .isInstanceOf(Exception.class);
      OfficialTransaction.commit(session, Map.of("future", "now"));
      assertThat(reader.get(bytes("future"), session.getTimestamp().getVersion()))
          .isEqualTo(bytes("now"));
    }
  }

  @Test
  void ingestsCommittedVersionsFromSstFiles() throws Exception {
    TiConfiguration configuration = TiConfiguration.createDefault(cluster.pdAddress());
    try (TiSession session = session(configuration);
        KVClient transactional = session.createKVClient()) {
      List<Pair<ByteString, ByteString>> pairs = sorted("ingest-txn");
      long before = session.getTimestamp().getVersion();

      transactional.ingest(pairs);

      long after = session.getTimestamp().getVersion();
      assertThat(values(scan(transactional, bytes("ingest-txn-"), bytes("ingest-txn."), after)))
          .containsExactlyElementsOf(
              pairs.stream().map(pair -> pair.second.toStringUtf8()).toList());
      assertThat(scan(transactional, bytes("ingest-txn-"), bytes("ingest-txn."), before)).isEmpty();
    }
  }

  @Test
  void rollsBackATransactionThatWasAbandonedBeforeItsCommit() throws Exception {
    try (TiSession session = session(TiConfiguration.createDefault(cluster.pdAddress()));
        KVClient reader = session.createKVClient()) {
      OfficialTransaction.commit(session, pairs("abandoned", "before"));
      try (OfficialTransaction abandoned =
          OfficialTransaction.begin(session, pairs("abandoned", "never"))) {
        abandoned.prewrite();
        awaitCondition(
            "the locks to expire",
            Duration.ofSeconds(20),
            () ->
                Optional.of("the locks have not expired")
                    .filter(still -> !abandoned.hasExpiredAt(session.getTimestamp())));
        // A reader that encounters an expired lock rolls its transaction back.
        long now = session.getTimestamp().getVersion();
        assertThat(values(scan(reader, bytes("abandoned-"), bytes("abandoned."), now)))
            .containsExactlyElementsOf(pairs("abandoned", "before").values());
        assertThatThrownBy(abandoned::commitPrimary).isInstanceOf(Exception.class);
      }
      OfficialTransaction.commit(session, pairs("abandoned", "after"));
      assertThat(
              values(
                  scan(
                      reader,
                      bytes("abandoned-"),
                      bytes("abandoned."),
                      session.getTimestamp().getVersion())))
          .containsExactlyElementsOf(pairs("abandoned", "after").values());
    }
  }

  @Test
  void expiresRawPairAfterTtl() throws Exception {
    try (TiSession session = session(TiConfiguration.createRawDefault(cluster.pdAddress()));
        RawKVClient raw = session.createRawClient()) {
      raw.put(bytes("ttl-short"), bytes("gone soon"), 2);
      raw.put(bytes("ttl-long"), bytes("stays"), 3_600);
      assertThat(raw.get(bytes("ttl-short"))).contains(bytes("gone soon"));
      assertThat(raw.getKeyTTL(bytes("ttl-long")).orElseThrow()).isBetween(3_500L, 3_600L);
      awaitCondition(
          "a pair with a TTL of two seconds to expire",
          Duration.ofSeconds(20),
          () -> raw.get(bytes("ttl-short")).map(ByteString::toStringUtf8));
      assertThat(raw.getKeyTTL(bytes("ttl-short"))).isEmpty();
      assertThat(keys(raw.scan(bytes("ttl-"), bytes("ttl."), 10))).containsExactly("ttl-long");
      raw.put(bytes("ttl-short"), bytes("again"));
      assertThat(raw.get(bytes("ttl-short"))).contains(bytes("again"));
    }
  }

  /** Raw keys are not memcomparable-encoded, but transactional clients decode region boundaries. */
  @Test
  void transactionsWorkInRegionsThatWereSplitAtRawKeys() throws Exception {
    try (TiSession rawSession = session(TiConfiguration.createRawDefault(cluster.pdAddress()));
        RawKVClient raw = rawSession.createRawClient();
        TiSession before = session(TiConfiguration.createDefault(cluster.pdAddress()))) {
      for (int i = 0; i < 50; i++) {
        raw.put(bytes("customer/raw-%03d".formatted(i)), bytes("raw"));
      }
      OfficialTransaction.commit(before, pairs("customer/raw", "first"));
      rawSession.splitRegionAndScatter(
          List.of(
              bytes("customer/raw-010").toByteArray(), bytes("customer/raw-020").toByteArray()));

      OfficialTransaction.commit(before, pairs("customer/raw", "second"));
      try (TiSession after = session(TiConfiguration.createDefault(cluster.pdAddress()));
          KVClient reader = after.createKVClient()) {
        assertThat(
                values(
                    scan(
                        reader,
                        bytes("customer/raw-"),
                        bytes("customer/raw."),
                        after.getTimestamp().getVersion())))
            .containsExactlyElementsOf(pairs("customer/raw", "second").values());
      }
      assertThat(raw.scan(bytes("customer/raw-"), bytes("customer/raw."), 100)).hasSize(50);
    }
  }

  private static List<Pair<ByteString, ByteString>> sorted(String prefix) {
    List<Pair<ByteString, ByteString>> pairs = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      pairs.add(
          Pair.create(
              bytes("%s-%05d".formatted(prefix, i)),
              // Some values are too long to be stored inline.
              bytes("value-" + i + (i % 50 == 0 ? "x".repeat(400) : ""))));
    }
    return pairs;
  }

  private static Map<String, String> pairs(String prefix, String value) {
    Map<String, String> pairs = new LinkedHashMap<>();
    IntStream.range(0, 50).forEach(i -> pairs.put("%s-%03d".formatted(prefix, i), value + "-" + i));
    return pairs;
  }

  static TiSession session(TiConfiguration configuration) {
    configuration.setTimeout(2_000);
    return TiSession.create(configuration);
  }

  /**
   * Retries a scan once if it coincides with an election. The client learns the new leader but
   * keeps its channel to the old one, which returns StoreNotMatch until the client's retries are
   * exhausted.
   */
  private static List<Kvrpcpb.KvPair> scan(
      KVClient client, ByteString from, ByteString to, long version) {
    try {
      return client.scan(from, to, version);
    } catch (TiClientInternalException failure) {
      if (failure.getCause() != null
          && failure.getCause().getCause() instanceof RegionException rejected
          && rejected.getRegionErr().hasStoreNotMatch()) {
        return client.scan(from, to, version);
      }
      throw failure;
    }
  }

  private static List<String> keys(List<Kvrpcpb.KvPair> pairs) {
    return pairs.stream().map(pair -> pair.getKey().toStringUtf8()).toList();
  }

  private static List<String> values(List<Kvrpcpb.KvPair> pairs) {
    return pairs.stream().map(pair -> pair.getValue().toStringUtf8()).toList();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
