package io.arrowraft.backup.format;

import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.table.row.TableKeys;
import java.util.List;

/**
 * Identifies a part across backups. A renamed table keeps its id. A truncated or replaced table
 * gets a new id and therefore new parts.
 *
 * @param table the table id, or 0 for keys outside tables
 * @param index the index id, or 0 if the part is not an index
 */
public record PartId(Kind kind, long table, long index) {
  public static final PartId KEYS = new PartId(Kind.KEYS, 0, 0);
  public static final PartId RAW = new PartId(Kind.RAW, 0, 0);

  public enum Kind {
    ROWS,
    INDEX,
    /** Transactional keys that belong to no table. */
    KEYS,
    RAW
  }

  public KeySpace space() {
    return kind == Kind.RAW ? KeySpace.RAW : KeySpace.TRANSACTIONAL;
  }

  public boolean inTable() {
    return table != 0;
  }

  /**
   * Returns the part's key ranges, in order.
   *
   * @param lastTableId the last table id that the cluster has allocated; keys under allocated ids
   *     belong to tables, whether live, dropped or being created
   */
  public List<KeyRange> ranges(long lastTableId) {
    return switch (kind) {
      case ROWS -> List.of(TableKeys.tableRange(table));
      case INDEX -> List.of(TableKeys.indexRange(table, index));
      case RAW -> List.of(KeyRange.ALL);
      case KEYS ->
          List.of(
              new KeyRange(Bytes.EMPTY, MetaKeys.all()),
              new KeyRange(MetaKeys.endOf(MetaKeys.all()), keyAfterTable(MetaCounter.TIDB_IDS_MAX)),
              new KeyRange(
                  keyAfterTable(Math.max(MetaCounter.TIDB_IDS_MAX, lastTableId)), Bytes.EMPTY));
    };
  }

  private static Bytes keyAfterTable(long tableId) {
    return Bytes.wrap(TableKeys.tablePrefix(tableId + 1));
  }
}
