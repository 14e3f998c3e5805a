package io.arrowraft.server.split;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.state.KeyRanges;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Chooses the split keys that give the busy tables of a shared region their own regions. */
final class TableSplitPoints {
  private TableSplitPoints() {}

  /** Returns whether a region can contain more than the keys of one table. */
  static boolean isShared(Region region) {
    OptionalLong first = tableOf(Bytes.wrap(region.getStartKey().toByteArray()));
    return first.isEmpty() || KeyRanges.containsInside(region, startOf(first.getAsLong() + 1));
  }

  /**
   * Returns the bounds of the busy tables, as far as they are inside the region.
   *
   * @param busyShare the fraction of the samples that makes a table busy
   */
  static List<byte[]> choose(Region region, List<KeyRange> samples, double busyShare) {
    Map<Long, Integer> requests = new TreeMap<>();
    for (KeyRange sample : samples) {
      tableOf(sample.start()).ifPresent(table -> requests.merge(table, 1, Integer::sum));
    }
    return requests.entrySet().stream()
        .filter(table -> table.getValue() >= busyShare * samples.size())
        .flatMap(table -> Stream.of(table.getKey(), table.getKey() + 1))
        .distinct()
        .map(TableSplitPoints::startOf)
        .filter(key -> KeyRanges.containsInside(region, key))
        .toList();
  }

  private static OptionalLong tableOf(Bytes encodedKey) {
    return TableKeys.tableIdOf(Memcomparable.lowerBound(encodedKey).unsafeArray());
  }

  private static byte[] startOf(long tableId) {
    return Memcomparable.encode(Bytes.wrap(TableKeys.tablePrefix(tableId)));
  }
}
