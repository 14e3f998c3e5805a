package io.arrowraft.embedded.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.etcdserverpb.RangeResponse;
import io.arrowraft.proto.importsst.WriteResponse;
import io.arrowraft.proto.keyspacepb.LoadKeyspaceResponse;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pd.JoinResponse;
import io.arrowraft.proto.pdpb.GetMinTSResponse;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values of the {@code $variables} of one request and of the requests that prepare it. Each is
 * computed from the live cluster on first use, so that every request starts out valid.
 */
final class Variables {
  /**
   * First key of the range that the fuzzer reads and writes, in a region that holds no other data.
   */
  static final String OWN_KEYS = "zz";

  /**
   * Start of the key range in which the fuzzer splits regions. The range ends at {@link #OWN_KEYS}.
   */
  static final String SPLIT_KEYS = "zy";

  private static final Pattern VARIABLE = Pattern.compile("\\$([a-zA-Z]+)");
  private static final long TABLE = 1;
  private static final long HOUR = 3_600_000L << 18;

  private final Fuzzer fuzzer;
  private final FuzzedCluster cluster;
  private final AsyncClient client;
  private final long number;
  private final Map<String, String> values = new HashMap<>();
  private final Map<String, PdRegion> regions = new HashMap<>();

  /**
   * @param number differs for every request, and always has seven digits
   */
  Variables(Fuzzer fuzzer, FuzzedCluster cluster, AsyncClient client, long number) {
    this.fuzzer = fuzzer;
    this.cluster = cluster;
    this.client = client;
    this.number = number;
  }

  String expand(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(name -> Matcher.quoteReplacement(value(name.group(1))));
  }

  /** Returns the address of the node that a seed's {@code at=} option names. */
  String address(String node) {
    return switch (node) {
      case "pd" -> cluster.pdAddress();
      case "spare" -> cluster.spare().address();
      case "status" -> cluster.statusAddress();
      default -> cluster.storeAddress(leader(node).getStoreId());
    };
  }

  private String value(String name) {
    if (!values.containsKey(name)) {
      values.put(name, compute(name).toString());
    }
    return values.get(name);
  }

  private Object compute(String name) {
    return switch (name) {
      case "fresh" -> number;
      case "key" -> OWN_KEYS + number;
      case "uuid" -> "%016d".formatted(number);
      case "start", "latest" -> client.await(client.timestamp()).value();
      case "past" -> client.await(client.timestamp()).value() - HOUR;
      case "header" -> "cluster_id: " + Long.toUnsignedString(cluster.clusterId());
      case "context" -> context("store");
      case "region" -> idAndEpoch("store");
      case "regionId" -> region("store").id();
      case "regionMeta" -> text(region("store").meta());
      case "storeId" -> leader("store").getStoreId();
      case "follower" ->
          region("store").peers().stream()
              .filter(peer -> !peer.equals(leader("store")))
              .findFirst()
              .orElseThrow()
              .getId();
      case "stores" -> expand("from_store: 999999 to_store: $storeId");
      case "stranger" -> "from: 999998 term: 1 to: " + leader("store").getId();
      case "uploaded" -> upload();
      case "splitKey" -> SPLIT_KEYS + number;
      case "splitKeyHex" -> HexFormat.of().formatHex(Bytes.ofUtf8(value("splitKey")).toByteArray());
      case "splitContext" -> context("split");
      case "splitRegionId" -> {
        // Cancel the region's previous operator first: a split operator whose key the store rejects
        // would run until it times out.
        fuzzer
            .http()
            .exchange("DELETE", address("pd"), "/pd/api/v1/operators/" + region("split").id(), "");
        yield region("split").id();
      }
      case "merge" ->
          "region_id: %d target {%s}".formatted(region("merge").id(), text(regionAt("zx2").meta()));
      case "tableContext" -> context("table");
      case "tableRegion" -> idAndEpoch("table");
      case "tableRegionId" -> region("table").id();
      case "tableRange" -> tableRange();
      case "plan" -> plan();
      default -> computeForSpare(name);
    };
  }

  private Object computeForSpare(String name) {
    return switch (name) {
      case "spareCluster" -> Long.toUnsignedString(cluster.spare().clusterId());
      case "spareHeader" -> expand("cluster_id: $spareCluster");
      case "spareRegion" -> spareRegion();
      case "spareFuture" -> {
        var now = (GetMinTSResponse) call("GetMinTS", "spare", "header {$spareHeader}");
        yield (now.getTimestamp().getPhysical() + 10_000) << 18;
      }
      case "revision" ->
          ((RangeResponse) call("Range", "spare", "key: 'k'")).getHeader().getRevision();
      case "scheduleDefaults" -> fuzzer.get(cluster.pdAddress(), "/pd/api/v1/config/schedule");
      case "keyspaceId" ->
          ((LoadKeyspaceResponse)
                  call("LoadKeyspace", "spare", "header {$spareHeader} name: 'k$fresh'"))
              .getKeyspace()
              .getId();
      case "noLearners" -> removeLearners();
      case "learner" ->
          ((JoinResponse) call("Join", "spare", "name: '$noLearners' address: '127.0.0.1:2'"))
              .getMemberId();
      default -> throw new IllegalArgumentException("Unknown variable $" + name);
    };
  }

  /**
   * Returns a new region for the spare placement driver, after sending heartbeats for its fake
   * stores.
   */
  private String spareRegion() {
    for (int store = 1001; store <= 1004; store++) {
      call(
          "StoreHeartbeat",
          "spare",
          "header {$spareHeader} stats {store_id: "
              + store
              + " capacity: 1000000000000 available: 900000000000}");
    }
    return expand(
        """
        id: $fresh start_key: "h$fresh" end_key: "h$fresh." region_epoch {conf_ver: 3 version: 5}
        peers {id: $fresh1 store_id: 1001} peers {id: $fresh2 store_id: 1002}
        peers {id: $fresh3 store_id: 1003}\
        """);
  }

  /** Removes all learners to stay below the member limit, and returns a name for a new learner. */
  private String removeLearners() {
    String members = "/pd/api/v1/members";
    for (JsonNode member :
        HttpProtocol.parse(fuzzer.get(address("spare"), members)).get("members")) {
      if (!member.get("voter").asBoolean()) {
        fuzzer
            .http()
            .exchange("DELETE", address("spare"), members + "/id/" + member.get("member_id"), "");
      }
    }
    return "learner";
  }

  /** Uploads an SST file to every replica and returns its metadata in protobuf text format. */
  private String upload() {
    Seed write = fuzzer.seed("Write");
    List<Message> messages =
        fuzzer.rpc().parse(write, write.messages().stream().map(this::expand).toList());
    Message response = null;
    for (Peer peer : region("store").peers()) {
      response = fuzzer.rpc().call(write, cluster.storeAddress(peer.getStoreId()), messages).get(0);
    }
    return text(((WriteResponse) response).getMetas(0));
  }

  private Message call(String method, String node, String message) {
    Seed seed = fuzzer.seed(method);
    List<Message> request = fuzzer.rpc().parse(seed, List.of(expand(message)));
    // On a busy machine a leader's lease can expire briefly.
    return Fuzzer.retrying(method)
        .ignoreExceptionsInstanceOf(CompletionException.class)
        .until(() -> fuzzer.rpc().call(seed, address(node), request).get(0), Objects::nonNull);
  }

  private PdRegion region(String node) {
    return regions.computeIfAbsent(
        node,
        missing ->
            switch (node) {
              case "store" -> regionAt(OWN_KEYS);
              case "split" -> regionAt(SPLIT_KEYS + number);
              case "table" -> regionAt("t");
              case "merge" -> {
                splitIfMerged();
                yield regionAt("zx");
              }
              default -> throw new IllegalArgumentException("Unknown node " + node);
            });
  }

  /**
   * Splits the region again if an earlier request merged the two regions that the merge seed needs.
   * If the split fails, the merge request reports the error.
   */
  private void splitIfMerged() {
    if (regionAt("zx").id() == regionAt("zx2").id()) {
      Variables other = fuzzer.variables();
      other.regions.put("split", regionAt("zx"));
      other.call(
          "SplitRegion", "split", "context {$splitContext} split_keys: 'zx2' is_raw_kv: true");
    }
  }

  private PdRegion regionAt(String key) {
    // Retry, because the placement driver may have no region for the key until both halves of a
    // split have been reported.
    return Fuzzer.retrying("the region of " + key)
        .until(
            () -> client.await(client.placement().region(Bytes.ofUtf8(key))), Optional::isPresent)
        .orElseThrow();
  }

  private Peer leader(String node) {
    return region(node).leaderOrFirst().orElseThrow();
  }

  private String idAndEpoch(String node) {
    PdRegion region = region(node);
    return "region_id: %d region_epoch {%s}"
        .formatted(region.id(), text(region.meta().getRegionEpoch()));
  }

  private String context(String node) {
    return idAndEpoch(node) + " peer {" + text(leader(node)) + "}";
  }

  private static String tableRange() {
    KeyRange range = TableKeys.tableRange(TABLE);
    return "start: \"%s\" end: \"%s\""
        .formatted(escaped(range.start().toByteArray()), escaped(range.end().toByteArray()));
  }

  private static String plan() {
    ScanColumn column = new ScanColumn(2, DataType.BIGINT, ColumnSource.VALUE, Optional.empty());
    PlanRequest plan = PlanRequest.of(Plan.of(new TableScan(TABLE, List.of(column), false)));
    return "tp: %d data: \"%s\""
        .formatted(PlanRequest.REQUEST_TYPE, escaped(PlanCodec.encode(plan)));
  }

  private static String escaped(byte[] bytes) {
    return TextFormat.escapeBytes(ByteString.copyFrom(bytes));
  }

  private static String text(Message message) {
    return TextFormat.printer().printToString(message);
  }
}
