package io.arrowraft.spark.write;

import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.table.Partitioning;
import java.util.Optional;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsDynamicOverwrite;
import org.apache.spark.sql.connector.write.SupportsOverwriteV2;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.internal.connector.SupportsStreamingUpdateAsAppend;
import org.apache.spark.sql.streaming.OutputMode;

/**
 * Builds appends and overwrites for statements and streams, without modifying the cluster. Confined
 * to the planning thread.
 */
public final class TikvWriteBuilder
    implements SupportsOverwriteV2, SupportsDynamicOverwrite, SupportsStreamingUpdateAsAppend {
  private final WriteTarget target;
  private final LogicalWriteInfo info;

  /** The stream's output mode, or empty if this is not a streaming write. */
  private final Optional<OutputMode> stream;

  private WriteKind kind;
  private boolean whole;

  public TikvWriteBuilder(WriteTarget target, LogicalWriteInfo info) {
    this.target = target;
    this.info = info;
    this.stream = TikvStreamingWrite.outputMode(info.queryId());
    this.kind =
        target.options().upsert() || stream.equals(Optional.of(OutputMode.Update()))
            ? new WriteKind.Upsert()
            : new WriteKind.Append();
  }

  /** Returns whether a write belongs to a streaming query. */
  public static boolean isStream(LogicalWriteInfo info) {
    return TikvStreamingWrite.outputMode(info.queryId()).isPresent();
  }

  /**
   * Overwrites the whole table, or the rows that match {@code replaceWhere}. Used by {@code INSERT
   * OVERWRITE} and by each micro-batch in complete mode.
   */
  @Override
  public WriteBuilder truncate() {
    Optional<String> predicate = target.options().replaceWhere();
    if (stream.isEmpty()
        && TikvWriteOptions.overwritesPartitions(info.options())
        && isPartitioned()) {
      if (predicate.isPresent()) {
        throw invalid(
            ConnectorOption.REPLACE_WHERE,
            "cannot be combined with a dynamic overwrite. Remove one of the options");
      }
      return overwriteDynamicPartitions();
    }
    whole = predicate.isEmpty();
    kind = new WriteKind.Overwrite(predicate.map(functions::expr).orElse(functions.lit(true)));
    return this;
  }

  @Override
  public WriteBuilder overwrite(Predicate[] predicates) {
    if (target.options().replaceWhere().isPresent()) {
      throw invalid(
          ConnectorOption.REPLACE_WHERE,
          "cannot be combined with another filter. Put both conditions into one of them");
    }
    kind = new WriteKind.Overwrite(OverwriteFilter.of(predicates));
    return this;
  }

  /**
   * Replaces the partitions that receive rows. Without partitioning or clustering columns, replaces
   * all rows, even if the input is empty, as Spark does for an unpartitioned Parquet table.
   */
  @Override
  public WriteBuilder overwriteDynamicPartitions() {
    if (!isPartitioned() || target.options().replaceWhere().isPresent()) {
      return truncate();
    }
    kind = new WriteKind.DynamicOverwrite();
    return this;
  }

  private boolean isPartitioned() {
    return !Partitioning.columnsOf(target.schema()).isEmpty();
  }

  @Override
  public Write build() {
    requireApplicableOptions();
    if (kind instanceof WriteKind.Upsert && target.schema().primaryKeyColumns().isEmpty()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Table "
              + target.schema().tableName()
              + " has no primary key, which option 'upsert' and output mode 'update' require."
              + " Append to the table or use MERGE instead.");
    }
    if (stream.isEmpty() && target.options().mayImport()) {
      if (whole) {
        return ImportWrite.overwrite(target);
      }
      if (kind instanceof WriteKind.Append
          && target.options().version().isEmpty()
          && target.cluster().acceptsImport(target.schema())) {
        return ImportWrite.append(target);
      }
    }
    if (stream.isEmpty()) {
      return new TikvWrite(
          target, kind, WriteLayout.ofBatch(target), info.schema(), Optional.empty());
    }
    WriteTarget current = target.forMicroBatch(info.schema(), whole);
    return new TikvWrite(
        current,
        kind,
        WriteLayout.ofStream(current, kind, info.schema()),
        info.schema(),
        Optional.of(info));
  }

  private void requireApplicableOptions() {
    TikvWriteOptions options = target.options();
    boolean overwrites =
        kind instanceof WriteKind.Overwrite || kind instanceof WriteKind.DynamicOverwrite;
    if (options.replaceWhere().isPresent() && !overwrites) {
      throw invalid(
          ConnectorOption.REPLACE_WHERE,
          "applies only to an overwrite. Use mode 'overwrite', or remove the option");
    }
    if (options.overwriteSchema() && overwrites && !whole) {
      throw invalid(
          ConnectorOption.OVERWRITE_SCHEMA,
          "requires an overwrite of all rows. Use option 'mergeSchema' to add columns");
    }
    // The extensions turn such a write into REPLACE TABLE where they can.
    if (options.overwriteSchema() && whole && stream.isEmpty()) {
      throw invalid(
          ConnectorOption.OVERWRITE_SCHEMA,
          "requires a table that is named in its catalog, and a session that starts with the connector's jar. Use writeTo(...).createOrReplace() instead");
    }
    if (options.version().isPresent() && stream.isPresent()) {
      throw invalid(
          ConnectorOption.TXN_APP_ID,
          "does not apply to a stream, which writes each micro-batch exactly once. Remove the option, or set it inside foreachBatch");
    }
  }

  private RuntimeException invalid(ConnectorOption option, String reason) {
    return TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "Cannot write to table %s: option '%s' %s."
            .formatted(target.schema().tableName(), option, reason));
  }
}
