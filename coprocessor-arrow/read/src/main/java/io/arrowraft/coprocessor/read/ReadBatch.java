package io.arrowraft.coprocessor.read;

import java.util.List;
import java.util.Map;
import org.apache.arrow.vector.FieldVector;

/**
 * One result batch in columnar form. It is valid until the next call of {@link TableReader#next()}
 * or {@link TableReader#close()}, because the reader owns the buffers and may reuse the vectors.
 *
 * @param vectors one vector per result column
 * @param rowCount the number of rows; may be positive even if there are no columns
 * @param dictionaries the values of each dictionary-encoded column, by column index. The vector of
 *     such a column contains unsigned 16-bit indices. Empty unless the request accepts
 *     dictionaries.
 */
public record ReadBatch(
    List<FieldVector> vectors, int rowCount, Map<Integer, FieldVector> dictionaries) {
  public ReadBatch {
    vectors = List.copyOf(vectors);
    dictionaries = Map.copyOf(dictionaries);
  }

  /** Creates a batch without dictionaries. */
  public ReadBatch(List<FieldVector> vectors, int rowCount) {
    this(vectors, rowCount, Map.of());
  }
}
