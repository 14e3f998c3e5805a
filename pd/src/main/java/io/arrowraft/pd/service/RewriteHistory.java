package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.proto.pd.ListRewritesRequest;
import io.arrowraft.proto.pd.ListRewritesResponse;
import io.arrowraft.proto.pd.RecordRewriteRequest;
import io.arrowraft.proto.pd.RecordRewriteResponse;
import io.arrowraft.proto.pd.StatisticsGrpc;
import io.arrowraft.proto.pdpb.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The durable record of the key ranges in which other clients have imported versions or deleted all
 * versions. Change queries do not report these writes, so backups copy such ranges again. Each
 * entry is a setting. Tables that retain their changes also need the entries that GC has passed, so
 * the oldest of those are joined instead of removed.
 */
final class RewriteHistory {
  private static final String PREFIX = StateCopies.REWRITES;

  /** Beyond this number of entries, a new range is joined with the closest one. */
  private static final int ENTRIES_MAX = 100;

  /**
   * A range in hexadecimal strings, which sort like the keys that they encode. The name of its
   * setting is unique, so that a concurrent removal cannot affect a newer record of the range.
   */
  private record Entry(String start, String end, long timestamp) {
    static Entry parse(String name, String value) {
      String[] range = value.split("-", -1);
      return new Entry(range[0], range[1], Long.parseLong(name.substring(PREFIX.length())));
    }

    String value() {
      return start + "-" + end;
    }

    String name() {
      return PREFIX + timestamp;
    }

    /** Returns this entry, extended to contain the range of another. */
    Entry covering(Entry other) {
      boolean endsLater = end.isEmpty() || (!other.end.isEmpty() && end.compareTo(other.end) > 0);
      return new Entry(
          start.compareTo(other.start) < 0 ? start : other.start,
          endsLater ? end : other.end,
          timestamp);
    }

    int commonPrefix(Entry other) {
      int length = Arrays.mismatch(start.toCharArray(), other.start.toCharArray());
      return length < 0 ? start.length() : length;
    }
  }

  private final LeaderState leader;

  RewriteHistory(LeaderState leader) {
    this.leader = leader;
  }

  void bind(PdRpcBindings bindings, RegionVisibility visibility) {
    bindings.always(
        StatisticsGrpc.getRecordRewriteMethod(),
        RecordRewriteRequest::getHeader,
        (request, ok, call) ->
            record(request.getStartKey(), request.getEndKey())
                .thenApply(done -> RecordRewriteResponse.newBuilder().setHeader(ok).build()));
    bindings.always(
        StatisticsGrpc.getListRewritesMethod(),
        ListRewritesRequest::getHeader,
        (request, ok, call) -> {
          ListRewritesResponse.Builder response = since(request.getAfter()).setHeader(ok);
          return response.getRangesCount() == 0
              ? CompletableFuture.completedFuture(response.build())
              : visibility.of(call).thenApply(visible -> widened(response, visible));
        });
  }

  /** The bounds of an import are the keys of its first and last row. */
  private static ListRewritesResponse widened(
      ListRewritesResponse.Builder response, VisibleRegions visible) {
    for (var range : response.getRangesBuilderList()) {
      KeyRange wider = visible.widened(range.getStartKey(), range.getEndKey());
      range.setStartKey(wider.getStartKey()).setEndKey(wider.getEndKey());
    }
    return response.build();
  }

  CompletableFuture<PdResult> record(ByteString start, ByteString end) {
    return leader
        .timestamps()
        .next(1)
        .thenCompose(
            now -> StoreLifecycle.change(leader, adding(new Entry(hex(start), hex(end), now))));
  }

  ListRewritesResponse.Builder since(long timestamp) {
    ListRewritesResponse.Builder response = ListRewritesResponse.newBuilder();
    for (Entry entry : entries()) {
      if (entry.timestamp() > timestamp) {
        response.addRangesBuilder().setStartKey(key(entry.start())).setEndKey(key(entry.end()));
      }
    }
    return response;
  }

  private PdCommand adding(Entry added) {
    List<Entry> kept = new ArrayList<>();
    List<Entry> passed = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    for (Entry entry : entries()) {
      if (added.covering(entry).equals(added)) {
        removed.add(entry.name());
      } else if (entry.timestamp() < leader.state().safePoint()) {
        passed.add(entry);
      } else {
        kept.add(entry);
      }
    }
    Entry stored = added;
    if (kept.size() >= ENTRIES_MAX) {
      Entry closest = kept.stream().max(Comparator.comparingInt(added::commonPrefix)).orElseThrow();
      removed.add(closest.name());
      stored = added.covering(closest);
    }
    Map<String, String> changed = new TreeMap<>(Map.of(stored.name(), stored.value()));
    passed.sort(Comparator.comparingLong(Entry::timestamp).reversed());
    List<Entry> oldest = passed.stream().skip(ENTRIES_MAX - 1).toList();
    oldest.stream().skip(1).forEach(entry -> removed.add(entry.name()));
    oldest.stream().reduce(Entry::covering).ifPresent(all -> changed.put(all.name(), all.value()));
    return new PdCommand.ChangeSettings(changed, removed);
  }

  private List<Entry> entries() {
    return leader.state().settings().under(PREFIX).entrySet().stream()
        .map(setting -> Entry.parse(setting.getKey(), setting.getValue()))
        .toList();
  }

  private static String hex(ByteString key) {
    return HexFormat.of().formatHex(key.toByteArray());
  }

  private static ByteString key(String hex) {
    return ByteString.copyFrom(HexFormat.of().parseHex(hex));
  }
}
