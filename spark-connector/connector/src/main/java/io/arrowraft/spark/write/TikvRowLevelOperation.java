package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import io.arrowraft.spark.planner.pushdown.RowIdColumn;
import io.arrowraft.spark.planner.scan.StampedOptions;
import io.arrowraft.spark.planner.scan.TikvScanBuilder;
import io.arrowraft.spark.planner.types.TableMapping;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.expressions.FieldReference;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.DeltaWrite;
import org.apache.spark.sql.connector.write.DeltaWriteBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RowLevelOperation;
import org.apache.spark.sql.connector.write.SupportsDelta;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * An {@code UPDATE}, {@code DELETE} or {@code MERGE}. It scans the table at its transaction's start
 * timestamp, so a concurrent write to one of its rows causes a conflict. It uses identity equality,
 * so that Spark never substitutes cached rows for that scan.
 */
public final class TikvRowLevelOperation implements SupportsDelta {
  private final RowLevelOperation.Command command;
  private final SupportsRead table;
  private final WriteStatement statement;
  private final Function<CaseInsensitiveStringMap, WriteTarget> target;

  /**
   * @param target creates the statement's write target from its write options
   */
  public TikvRowLevelOperation(
      RowLevelOperation.Command command,
      SupportsRead table,
      WriteStatement statement,
      Function<CaseInsensitiveStringMap, WriteTarget> target) {
    this.command = command;
    this.table = table;
    this.statement = statement;
    this.target = target;
  }

  /** Returns a copy of this operation that is not equal to it. */
  public TikvRowLevelOperation copy() {
    return new TikvRowLevelOperation(command, table, statement, target);
  }

  /** Returns the timestamp at which the statement reads all its tables. */
  public QueryTimestamp timestamp() {
    return statement.timestamp();
  }

  @Override
  public RowLevelOperation.Command command() {
    return command;
  }

  @Override
  public NamedReference[] rowId() {
    return Arrays.stream(RowIdColumn.rowId(mapping()).fieldNames())
        .map(FieldReference::column)
        .toArray(NamedReference[]::new);
  }

  /**
   * Requests the stored values of converted columns, which an update keeps unless it assigns them.
   */
  @Override
  public NamedReference[] requiredMetadataAttributes() {
    return command == RowLevelOperation.Command.DELETE
        ? new NamedReference[0]
        : NativeColumn.of(mapping().table()).stream()
            .map(column -> FieldReference.column(column.name()))
            .toArray(NamedReference[]::new);
  }

  private TableMapping mapping() {
    return target.apply(CaseInsensitiveStringMap.empty()).mapping();
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    return ((TikvScanBuilder) table.newScanBuilder(new StampedOptions(options, timestamp())))
        .forRowLevelOperation();
  }

  @Override
  public DeltaWriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    WriteTarget written = target.apply(info.options());
    return new DeltaWriteBuilder() {
      @Override
      public DeltaWrite build() {
        return new TikvWrite(
            written,
            new WriteKind.Delta(),
            WriteLayout.ofDelta(written, command),
            info.schema(),
            Optional.empty());
      }
    };
  }
}
