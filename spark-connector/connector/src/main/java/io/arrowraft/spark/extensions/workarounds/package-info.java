/**
 * Rules that exist only because of a bug or limitation in Spark. Each class comment describes the
 * bug, the affected Spark versions and the Spark ticket, if one is known. The rules can be read in
 * any order. The rules that the SQL server also needs are in {@link
 * io.arrowraft.spark.planner.workarounds planner.workarounds}.
 *
 * <p>{@code StreamTables} in {@link io.arrowraft.spark.write write} also works around a Spark bug,
 * but is called by the table and is not a rule.
 *
 * <p>The rules by area:
 *
 * <ul>
 *   <li>{@code GroupFilterRule}, {@code MergeValuesRule}, {@code MetadataColumnRules} and {@code
 *       TruncateRule}: {@code UPDATE}, {@code DELETE} and {@code MERGE}.
 *   <li>{@code NotNullWritesRule} and {@code CharPaddingRule}: pushdown.
 *   <li>{@code RelationOptionsRule} and {@code TimeTravelRelationsRule}: table resolution.
 *   <li>{@code TableCreationRule}: table creation through the Dataset API.
 *   <li>{@code ShowCreateTableRule} and {@code ShowViewsRule}: {@code SHOW} statements.
 *   <li>{@code CharAsStringRule}, {@code WrittenLengthsRule} and {@code FieldLengthsRule}: streams,
 *       merges, copies and alterations of tables with CHAR or VARCHAR columns.
 *   <li>{@code RecursionRule}: recursive queries.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A rule changes only plans that read or write the connector's tables.
 *   <li>{@code SparkBugsTest} reproduces each bug without the connector and fails when Spark has
 *       fixed it. Remove a workaround once the oldest supported Spark version has the fix.
 * </ol>
 *
 * <p>Threading: rules run on the thread that plans a query and keep no per-query state.
 */
package io.arrowraft.spark.extensions.workarounds;
