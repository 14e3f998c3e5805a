package io.arrowraft.spark.changelog.reader;

import io.arrowraft.kv.keyvalue.CommittedChange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.PartitionReader;

/** Reads the changes of one task as rows. */
public final class TikvChangeReader implements PartitionReader<InternalRow> {
  private final ChangePages pages;
  private final ChangeRows converter;
  private final Queue<InternalRow> rows = new ArrayDeque<>();
  private InternalRow current;

  public TikvChangeReader(ChangePages pages, ChangeRows converter) {
    this.pages = pages;
    this.converter = converter;
  }

  @Override
  public boolean next() {
    while (rows.isEmpty()) {
      Optional<List<CommittedChange>> page = pages.next();
      if (page.isEmpty()) {
        return false;
      }
      page.get().forEach(change -> converter.add(change, rows));
    }
    current = rows.remove();
    return true;
  }

  @Override
  public InternalRow get() {
    return current;
  }

  @Override
  public void close() {
    rows.clear();
  }
}
