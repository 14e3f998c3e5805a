package io.arrowraft.sql.catalog;

import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A table whose size the optimizer cannot know, because its plans are cached. Some rules, such as
 * the one that pushes a semi join below an aggregate, still build a scan to request statistics.
 */
public interface UnsizedTable extends SupportsRead {
  /** Returns a scan that has no statistics and cannot be read. */
  @Override
  default ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    return () -> StructType::new;
  }
}
