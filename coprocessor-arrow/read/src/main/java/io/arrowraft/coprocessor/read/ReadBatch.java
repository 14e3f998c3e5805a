package io.arrowraft.coprocessor.read;

import java.util.List;
import org.apache.arrow.vector.FieldVector;

/**
 * One result batch in columnar form. It is valid until the next call of {@link TableReader#next()}
 * or {@link TableReader#close()}, because the reader owns the buffers and may reuse the vectors.
 *
 * @param vectors one vector per result column
 * @param rowCount the number of rows; may be positive even if there are no columns
 */
public record ReadBatch(List<FieldVector> vectors, int rowCount) {
  public ReadBatch {
    vectors = List.copyOf(vectors);
  }
}
