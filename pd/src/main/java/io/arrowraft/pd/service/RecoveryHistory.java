package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.proto.pd.LastRecoveryRequest;
import io.arrowraft.proto.pd.LastRecoveryResponse;
import io.arrowraft.proto.pd.StateCopy;
import io.arrowraft.proto.pd.StatisticsGrpc;
import io.arrowraft.runtime.rpc.RpcCall;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The durable record of the key ranges that unsafe recovery has rebuilt. Clients use it to detect
 * that a counter or the base of a backup may refer to lost writes. Each entry is a setting that
 * maps a range to a timestamp.
 */
public final class RecoveryHistory {
  private static final String PREFIX = "rebuilt-range/";

  /** Beyond this number of entries, a recovery is recorded for the whole key space. */
  private static final int ENTRIES_MAX = 100;

  private final LeaderState leader;

  public RecoveryHistory(LeaderState leader) {
    this.leader = leader;
  }

  /** Records that the writes to a range may be lost. Must complete before the range is rebuilt. */
  public CompletableFuture<PdResult> record(ByteString start, ByteString end) {
    String name = PREFIX + (entries().size() < ENTRIES_MAX ? hex(start) + "-" + hex(end) : "-");
    return leader
        .timestamps()
        .next(1)
        .thenCompose(
            now ->
                StoreLifecycle.change(leader, PdCommand.ChangeSettings.put(name, now.toString())));
  }

  /** Returns whether a store's copy of the state contains all entries. */
  public boolean isContainedIn(StateCopy copy) {
    Map<String, String> missing = new TreeMap<>(entries());
    copy.getSettingsList().forEach(each -> missing.remove(each.getName(), each.getValue()));
    return missing.isEmpty();
  }

  void bind(PdRpcBindings bindings, RegionVisibility visibility) {
    bindings.always(
        StatisticsGrpc.getLastRecoveryMethod(),
        LastRecoveryRequest::getHeader,
        (request, ok, call) ->
            last(request, visibility, call)
                .thenApply(
                    last ->
                        LastRecoveryResponse.newBuilder()
                            .setHeader(ok)
                            .setTimestamp(last)
                            .build()));
  }

  private CompletableFuture<Long> last(
      LastRecoveryRequest request, RegionVisibility visibility, RpcCall call) {
    return entries().isEmpty()
        ? CompletableFuture.completedFuture(0L)
        : visibility
            .of(call)
            .thenApply(visible -> visible.widened(request.getStartKey(), request.getEndKey()))
            .thenApply(range -> last(hex(range.getStartKey()), hex(range.getEndKey())));
  }

  /** Hexadecimal strings sort like the keys that they encode. */
  private long last(String start, String end) {
    long last = 0;
    for (Map.Entry<String, String> entry : entries().entrySet()) {
      String[] range = entry.getKey().substring(PREFIX.length()).split("-", -1);
      if (precedes(start, range[1]) && precedes(range[0], end)) {
        last = Math.max(last, Long.parseLong(entry.getValue()));
      }
    }
    return last;
  }

  private static boolean precedes(String start, String end) {
    return end.isEmpty() || start.compareTo(end) < 0;
  }

  private Map<String, String> entries() {
    return leader.state().settings().under(PREFIX);
  }

  private static String hex(ByteString key) {
    return HexFormat.of().formatHex(key.toByteArray());
  }
}
