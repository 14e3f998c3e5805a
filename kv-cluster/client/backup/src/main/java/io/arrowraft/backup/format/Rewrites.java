package io.arrowraft.backup.format;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportMarker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Key ranges whose past was changed by an import or a range deletion, which change queries do not
 * report.
 *
 * @param ranges encoded keys
 */
public record Rewrites(List<KeyRange> ranges) {
  /**
   * Returns those of other clients that had not completed at a timestamp. The stores record them
   * before they take effect, so call this after the reads that it validates.
   */
  public static Rewrites since(AsyncClient client, Timestamp after) {
    return new Rewrites(
        client.awaitRead(client.calls().callPlacement(pd -> pd.rewritesSince(after))));
  }

  /** Adds the imports of Arrowraft's client that were running at a timestamp. */
  public Rewrites andImportsAt(AsyncClient client, Timestamp at) {
    List<KeyRange> all = new ArrayList<>(ranges);
    for (ImportMarker marker : client.await(ImportMarker.runningAt(client.snapshotAt(at)))) {
      all.add(Memcomparable.encode(marker.range()));
    }
    return new Rewrites(all);
  }

  /** Returns the transactional parts that overlap one of the ranges. */
  public List<PartId> among(Collection<PartId> parts, long lastTableId) {
    return parts.stream()
        .filter(part -> !part.equals(PartId.RAW))
        .filter(part -> part.ranges(lastTableId).stream().anyMatch(this::overlaps))
        .toList();
  }

  private boolean overlaps(KeyRange keys) {
    KeyRange encoded = Memcomparable.encode(keys);
    return ranges.stream().anyMatch(range -> range.intersection(encoded).isPresent());
  }
}
