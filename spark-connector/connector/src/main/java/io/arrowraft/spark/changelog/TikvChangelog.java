package io.arrowraft.spark.changelog;

import io.arrowraft.spark.changelog.reader.ChangeRows;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.ChangelogOptions;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.ddl.ReservedColumns;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.table.TimeTravel;
import io.arrowraft.spark.planner.types.MappedColumn;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.connector.catalog.Changelog;
import org.apache.spark.sql.connector.catalog.ChangelogContext;
import org.apache.spark.sql.connector.catalog.ChangelogRange;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The changelog of a table, using the table's schema at the end of the range. Spark 4.1 has no
 * changelog API, so this class is loaded only when a query requests changes.
 *
 * @param range the requested range
 */
public record TikvChangelog(
    TikvCluster cluster,
    TableSchema schema,
    ChangeInterval range,
    CaseInsensitiveStringMap catalogOptions)
    implements Changelog, ChangeFeed {
  public TikvChangelog {
    catalogOptions = NativeTypes.ofCatalog(catalogOptions).fixedIn(catalogOptions);
  }

  /**
   * Returns the changelog of a table, or empty if the table does not exist.
   *
   * @throws RuntimeException a {@link TikvException}, but never of the exception type that Spark
   *     interprets as "this catalog does not support changelogs"
   */
  public static Optional<Changelog> of(
      TikvCluster cluster,
      TableName name,
      ChangelogContext context,
      CaseInsensitiveStringMap catalogOptions) {
    ChangeInterval range = interval(cluster, context.range());
    Optional<TableSchema> schema =
        range.upTo().isPresent()
            ? tableAt(
                cluster, name, QueryTimestamp.fixed(cluster, range.upTo().getAsLong()).value())
            : cluster.table(name);
    Optional<TikvChangelog> changelog =
        schema.map(
            found -> new TikvChangelog(cluster, requireNoClash(found), range, catalogOptions));
    if (context.deduplicationMode() == ChangelogContext.DeduplicationMode.NET_CHANGES) {
      changelog.ifPresent(TikvChangelog::requireDistinctKeys);
    }
    return changelog.map(Changelog.class::cast);
  }

  /** Spark combines the changes of rows whose keys it sees as equal. */
  private void requireDistinctKeys() {
    for (io.arrowraft.table.Column key : schema.primaryKeyColumns()) {
      MappedColumn mapped = mapping().mapped(key).orElse(null);
      if (mapped != null && mapped.mergesValues()) {
        throw TikvException.of(
            TikvException.Code.INVALID_REQUEST,
            "Cannot compute the net changes of table %s, because different values of its key column %s can be equal in Spark. Set '%s%s' to '%s'."
                .formatted(
                    schema.tableName(),
                    key.name(),
                    TikvReadOptions.SESSION_PREFIX,
                    ConnectorOption.NATIVE_TYPES,
                    mapped.conversion().nativeType().word()));
      }
    }
  }

  private TableMapping mapping() {
    return TableMapping.of(schema, NativeTypes.of(catalogOptions));
  }

  /**
   * Returns the table that had this name at the timestamp or, failing that, the table that was
   * later renamed to it.
   */
  private static Optional<TableSchema> tableAt(TikvCluster cluster, TableName name, long upTo) {
    return TableHistory.tableAt(cluster, name, upTo)
        .or(
            () ->
                cluster
                    .table(name)
                    .flatMap(now -> cluster.history().tableWithId(now.tableId(), upTo)));
  }

  private static TableSchema requireNoClash(TableSchema schema) {
    ReservedColumns.requireNone(schema);
    for (String name : ChangeRows.METADATA_COLUMNS) {
      if (schema.column(name).isPresent()) {
        throw TikvException.of(
            TikvException.Code.INVALID_REQUEST,
            "Cannot read the changes of table "
                + schema.tableName()
                + ": its column "
                + name
                + " has the name of a changelog metadata column. Rename the column.");
      }
    }
    return schema;
  }

  private static ChangeInterval interval(TikvCluster cluster, ChangelogRange range) {
    if (range instanceof ChangelogRange.VersionRange versions) {
      long from = TimeTravel.parseVersion(versions.startingVersion());
      return new ChangeInterval(
          OptionalLong.of(versions.startingBoundInclusive() ? from - 1 : from),
          versions
              .endingVersion()
              .map(TimeTravel::parseVersion)
              .map(to -> OptionalLong.of(versions.endingBoundInclusive() ? to : to - 1))
              .orElse(OptionalLong.empty()));
    }
    if (range instanceof ChangelogRange.TimestampRange times) {
      return new ChangeInterval(
          OptionalLong.of(
              ChangeInterval.before(
                  cluster, times.startingTimestamp(), times.startingBoundInclusive())),
          times
              .endingTimestamp()
              .map(
                  to ->
                      OptionalLong.of(
                          ChangeInterval.until(cluster, to, times.endingBoundInclusive())))
              .orElse(OptionalLong.empty()));
    }
    return new ChangeInterval(OptionalLong.empty(), OptionalLong.empty());
  }

  @Override
  public String name() {
    return "changes of " + schema.tableName();
  }

  @Override
  public Column[] columns() {
    TableMapping mapping = mapping();
    StructType declared = new StructType();
    for (StructField field : ChangeRows.schema(mapping).fields()) {
      declared =
          declared.add(
              field.name(),
              schema
                  .column(field.name())
                  .map(stored -> SparkTypes.declared(mapping.type(stored)))
                  .orElse(field.dataType()),
              field.nullable());
    }
    // Streams accept CHAR and VARCHAR only as strings whose metadata has the length.
    return Arrays.stream(CharVarcharUtils.replaceCharVarcharWithStringInSchema(declared).fields())
        .map(
            field ->
                Column.create(
                    field.name(),
                    field.dataType(),
                    field.nullable(),
                    null,
                    field.metadata().json()))
        .toArray(Column[]::new);
  }

  /**
   * Returns false: rewriting a row with unchanged values is reported as an update with a pre-image
   * and a post-image.
   */
  @Override
  public boolean containsCarryoverRows() {
    return false;
  }

  @Override
  public boolean containsIntermediateChanges() {
    return true;
  }

  @Override
  public boolean representsUpdateAsDeleteAndInsert() {
    return false;
  }

  @Override
  public NamedReference[] rowId() {
    return schema.primaryKey() instanceof PrimaryKey.HiddenRowId
        ? new NamedReference[] {Expressions.column(ChangeRows.ROW_ID)}
        : schema.primaryKeyColumns().stream()
            .map(column -> Expressions.column("`" + column.name().replace("`", "``") + "`"))
            .toArray(NamedReference[]::new);
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    NativeTypes nativeTypes = NativeTypes.of(catalogOptions);
    nativeTypes.requireSameIn(options);
    CaseInsensitiveStringMap session =
        nativeTypes.fixedIn(
            TikvReadOptions.merged(catalogOptions, TikvReadOptions.ofCurrentSession()));
    ChangelogOptions parsed = ChangelogOptions.of(options, session);
    if (parsed.skipsDeletes()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "The options '%s' and '%s' apply only to readStream.table. Filter changes by _change_type instead."
              .formatted(ConnectorOption.SKIP_CHANGE_COMMITS, ConnectorOption.IGNORE_DELETES));
    }
    QueryTimestamp end = TimeTravel.timestamp(cluster, range.upTo(), parsed.read(), options);
    return new ChangelogScanBuilder(cluster, schema, range, parsed, end);
  }
}
