package io.arrowraft.dashboard.activity;

import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.activity.ListSlowRequestsResponse;
import io.arrowraft.proto.activity.SlowRequest;
import io.arrowraft.table.row.KeyOwner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A slow request.
 *
 * @param table empty if the request's key belongs to no table
 * @param key the table or index, and the request's first key or the locked key that it waited for
 * @param query the id of the query whose task this is; otherwise null
 */
public record SlowRequestRow(
    long endMillis,
    String method,
    String table,
    KeyLabel key,
    long items,
    String caller,
    String certificate,
    String query,
    long store,
    long region,
    String outcome,
    Latency latency) {
  /** The parts of a latency, in milliseconds. */
  public record Latency(
      double queueMillis, double lockMillis, double raftMillis, double storageMillis) {
    public double totalMillis() {
      return queueMillis + lockMillis + raftMillis + storageMillis;
    }

    private Latency plus(Latency other) {
      return new Latency(
          queueMillis + other.queueMillis,
          lockMillis + other.lockMillis,
          raftMillis + other.raftMillis,
          storageMillis + other.storageMillis);
    }
  }

  /**
   * The slow requests of one caller on one table.
   *
   * @param caller the user or application, without its connection or execution
   * @param latency the sum over the requests
   */
  public record Group(
      String table,
      String caller,
      String certificate,
      int requests,
      double slowestMillis,
      Latency latency) {}

  /** Merges the slow requests of the stores, given by id. The most recent come first. */
  static List<SlowRequestRow> merge(
      Map<Long, ListSlowRequestsResponse> stores, KeyLabels labels, ActivityFilter filter) {
    List<SlowRequestRow> rows = new ArrayList<>();
    stores.forEach(
        (store, response) -> {
          for (SlowRequest request : response.getRequestsList()) {
            SlowRequestRow row = of(store, request, labels);
            long start = row.endMillis - (long) row.latency.totalMillis();
            if (filter.matchesTable(row.table)
                && filter.matches(
                    request.getOrigin(), request.getQueryId(), start, row.endMillis)) {
              rows.add(row);
            }
          }
        });
    rows.sort(Comparator.comparingLong(SlowRequestRow::endMillis).reversed());
    return rows;
  }

  private static SlowRequestRow of(long store, SlowRequest request, KeyLabels labels) {
    KeyOwner owner = new KeyOwner(request.getTableId(), request.getIndexId());
    Bytes key = Bytes.wrap(request.getKey().toByteArray());
    KeyLabel label =
        owner.equals(KeyOwner.NONE)
            ? new KeyLabel("no table", null, null, key.isEmpty() ? null : key.toString())
            : labels.of(key.isEmpty() ? owner.range() : KeyRange.point(key), !key.isEmpty());
    return new SlowRequestRow(
        request.getEndMs(),
        request.getMethod(),
        owner.equals(KeyOwner.NONE) ? "" : labels.tableName(owner.tableId()),
        label,
        request.getItems(),
        request.getOrigin().getCaller(),
        request.getOrigin().getCertificate(),
        request.getQueryId() == 0 ? null : QueryRow.formatId(request.getQueryId()),
        store,
        request.getRegionId(),
        request.getOutcome(),
        new Latency(
            request.getQueueNs() / 1e6,
            request.getLockNs() / 1e6,
            request.getRaftNs() / 1e6,
            request.getStorageNs() / 1e6));
  }

  /** Groups requests by table and caller. The group that lost the most time comes first. */
  static List<Group> group(List<SlowRequestRow> requests) {
    Map<List<String>, Group> groups = new LinkedHashMap<>();
    for (SlowRequestRow each : requests) {
      int session = each.caller.lastIndexOf(" (");
      String caller = session < 0 ? each.caller : each.caller.substring(0, session);
      groups.merge(
          List.of(each.table, caller, each.certificate),
          new Group(
              each.table, caller, each.certificate, 1, each.latency.totalMillis(), each.latency),
          (sum, one) ->
              new Group(
                  sum.table(),
                  sum.caller(),
                  sum.certificate(),
                  sum.requests() + 1,
                  Math.max(sum.slowestMillis(), one.slowestMillis()),
                  sum.latency().plus(one.latency())));
    }
    return groups.values().stream()
        .sorted(
            Comparator.comparingDouble((Group group) -> group.latency().totalMillis()).reversed())
        .toList();
  }
}
