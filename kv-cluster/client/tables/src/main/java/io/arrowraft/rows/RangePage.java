package io.arrowraft.rows;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import java.util.List;
import java.util.Optional;

/**
 * One page of the undecoded rows in a range of row keys or of index entries.
 *
 * @param rows the rows, in scan order
 * @param continuation see {@link ScanPage#continuation}
 */
public record RangePage(List<Found> rows, Optional<Bytes> continuation) {
  /**
   * A row in the range.
   *
   * @param position the key that the scan found: the row key, or the key of an index entry
   */
  record Found(Bytes position, Bytes rowKey, Bytes value) {
    StoredRow decode(RowCodec codec) {
      return codec.decode(rowKey, value);
    }
  }

  public static RangePage ofRows(ScanPage page) {
    return new RangePage(
        page.pairs().stream().map(row -> new Found(row.key(), row.key(), row.value())).toList(),
        page.continuation());
  }

  public RowPage decode(TableView view) {
    RowCodec codec = view.codec();
    return new RowPage(rows.stream().map(row -> row.decode(codec)).toList(), continuation);
  }
}
