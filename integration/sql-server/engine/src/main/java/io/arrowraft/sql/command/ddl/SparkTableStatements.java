package io.arrowraft.sql.command.ddl;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.ColumnCollations;
import io.arrowraft.spark.planner.ddl.CreateTableTranslator;
import io.arrowraft.spark.planner.ddl.IndexedTable;
import io.arrowraft.spark.planner.table.SparkIdentifiers;
import io.arrowraft.spark.planner.workarounds.ConstraintDdlRule;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.command.ddl.apply.CreateAsSelect;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.command.ddl.apply.TableChanges;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.command.ddl.table.ElementSpec;
import io.arrowraft.sql.command.ddl.table.MySqlAlteration;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.expression.limit.LimitedParser;
import io.arrowraft.sql.expression.mysql.DialectRules;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.FunctionIdentifier;
import org.apache.spark.sql.catalyst.analysis.Analyzer;
import org.apache.spark.sql.catalyst.analysis.ExpressionWithUnresolvedIdentifier;
import org.apache.spark.sql.catalyst.analysis.ResolvedIdentifier;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.analysis.UnresolvedIdentifier;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.analysis.UnresolvedTable;
import org.apache.spark.sql.catalyst.analysis.UnresolvedTableOrView;
import org.apache.spark.sql.catalyst.expressions.CheckConstraint;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ForeignKeyConstraint;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.optimizer.ComputeCurrentTime;
import org.apache.spark.sql.catalyst.optimizer.ConstantFolding;
import org.apache.spark.sql.catalyst.optimizer.ReplaceExpressions;
import org.apache.spark.sql.catalyst.plans.logical.AddCheckConstraint;
import org.apache.spark.sql.catalyst.plans.logical.AlterTableCommand;
import org.apache.spark.sql.catalyst.plans.logical.ColumnDefinition;
import org.apache.spark.sql.catalyst.plans.logical.CommentOnTable;
import org.apache.spark.sql.catalyst.plans.logical.CreateIndex;
import org.apache.spark.sql.catalyst.plans.logical.CreateTable;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.RenameTable;
import org.apache.spark.sql.catalyst.plans.logical.ReplaceTable;
import org.apache.spark.sql.catalyst.plans.logical.TableSpec;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedTableSpec;
import org.apache.spark.sql.catalyst.plans.logical.V2CreateTablePlan;
import org.apache.spark.sql.catalyst.util.GeneratedColumnAnalyzer$;
import org.apache.spark.sql.connector.catalog.CatalogV2Util;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableInfo;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.connector.catalog.index.SupportsIndex;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.types.StructField;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Runs Spark's statements that define or alter a table. The executor resolves the table's name,
 * Catalyst resolves the rest, and the connector translates the result.
 */
final class SparkTableStatements {
  private static final Set<String> FUNCTIONS =
      Trees.list(DialectRules.of(Dialect.SPARK).functions().listFunction()).stream()
          .map(FunctionIdentifier::funcName)
          .collect(Collectors.toUnmodifiableSet());

  private final SqlText text;
  private final LogicalPlan parsed;
  private final List<String> name;

  private SparkTableStatements(SqlText text, LogicalPlan parsed) {
    this.text = text;
    this.parsed = parsed;
    this.name = nameOf(parsed.collectLeaves().head());
  }

  /**
   * Returns the executable form of a parsed statement.
   *
   * @param query the query of {@code CREATE TABLE ... AS SELECT}, which the planner reads
   */
  static SchemaStatement of(SqlText text, LogicalPlan parsed, Optional<SqlText> query) {
    Trees.list(parsed.expressions()).forEach(SparkTableStatements::check);
    Trees.list(parsed.expressions()).forEach(StoredConstants::check);
    Trees.list(parsed.expressions()).forEach(SparkTableStatements::checkForeignKeys);
    return new SparkTableStatements(text, parsed).statement(query);
  }

  /** The connector analyzes stored expressions with all of Spark's functions and their meanings. */
  private static void check(Expression node) {
    if (node instanceof ColumnDefinition column && column.generationExpression().isDefined()) {
      Expression generation =
          new LimitedParser().parseExpression(column.generationExpression().get());
      check(generation);
      StoredConstants.check(generation);
    }
    String function =
        node instanceof UnresolvedFunction call
            ? call.nameParts().last().toLowerCase(Locale.ROOT)
            : "";
    if (node instanceof ExpressionWithUnresolvedIdentifier
        || node instanceof SubqueryExpression
        || !(function.isEmpty() || FUNCTIONS.contains(function))) {
      throw UnsupportedDdl.feature(
          "The expression " + (function.isEmpty() ? node.prettyName() : function));
    }
    Trees.list(node.children()).forEach(SparkTableStatements::check);
  }

  /**
   * Requires {@code NOT ENFORCED} on a foreign key. It is Spark's default, but the same clause is
   * enforced in MySQL's dialect, so a client in the wrong dialect would lose the checks without
   * noticing.
   */
  private static void checkForeignKeys(Expression clause) {
    if (clause.exists(
        node ->
            node instanceof ForeignKeyConstraint key
                && key.userProvidedCharacteristic().enforced().isEmpty())) {
      throw SqlError.UNSUPPORTED.exception(
          "Spark's dialect cannot declare an enforced foreign key. Add NOT ENFORCED, or run SET arrowraft_dialect = 'mysql'.");
    }
  }

  private List<String> nameOf(LogicalPlan leaf) {
    if (leaf instanceof UnresolvedIdentifier identifier) {
      return Trees.list(identifier.nameParts());
    }
    if (leaf instanceof UnresolvedTable table) {
      return Trees.list(table.multipartIdentifier());
    }
    if (leaf instanceof UnresolvedTableOrView table) {
      return Trees.list(table.multipartIdentifier());
    }
    if (leaf instanceof UnresolvedRelation table) {
      return Trees.list(table.multipartIdentifier());
    }
    throw unsupported(text);
  }

  private SchemaStatement statement(Optional<SqlText> query) {
    if (parsed instanceof V2CreateTablePlan) {
      return create(query);
    }
    if (parsed instanceof AddCheckConstraint add) {
      CheckConstraint check = add.checkConstraint();
      Constraint constraint =
          Constraint.check(check.name()).predicateSql(check.condition()).build();
      return SchemaStatement.of(
          schemas ->
              schemas.alter(
                  name, table -> table.apply(TableChange.addConstraint(constraint, null))));
    }
    if (parsed instanceof AlterTableCommand || parsed instanceof CreateIndex) {
      return SchemaStatement.of(schemas -> schemas.alter(name, table -> alter(table, schemas)));
    }
    if (parsed instanceof RenameTable rename) {
      List<String> to = Trees.list(rename.newName());
      // In Spark, a table stays in its namespace unless the new name has another one.
      return SchemaStatement.of(
          schemas ->
              schemas.rename(
                  name,
                  to.size() == 1 ? List.of(schemas.resolve(name).namespace(), to.get(0)) : to));
    }

    if (parsed instanceof CommentOnTable comment) {
      TableChange change = TableChange.setProperty(TableSchema.COMMENT, comment.comment());
      return SchemaStatement.of(schemas -> schemas.alter(name, table -> table.apply(change)));
    }
    throw unsupported(text);
  }

  private SchemaStatement create(Optional<SqlText> query) {
    CreateMode mode =
        Trees.field(parsed, "orCreate")
            .map(orCreate -> CreateMode.replacing(orCreate.equals(true)))
            .orElseGet(
                () ->
                    CreateMode.creating(
                        Trees.field(parsed, "ignoreIfExists").orElseThrow().equals(true)));
    UnresolvedTableSpec spec = (UnresolvedTableSpec) Trees.field(parsed, "tableSpec").orElseThrow();
    if (spec.location().isDefined() || spec.external() || spec.serde().isDefined()) {
      throw SqlError.UNSUPPORTED.exception(
          "LOCATION, EXTERNAL and file formats are not supported, because all tables are stored in the cluster.");
    }
    if (query.isEmpty()) {
      return SchemaStatement.of(
          schemas -> schemas.create(name, mode, target -> definition(target, parsed, schemas)));
    }
    return schemas ->
        new CreateAsSelect(schemas, query.get())
            .run(
                name,
                mode,
                (target, plan) ->
                    definition(
                        target,
                        withColumns(CreateAsSelect.fieldsOf(plan, List.of()), spec),
                        schemas));
  }

  /** Returns the properties by which the columns of a copy keep their collations. */
  private static Map<String, String> collationsOf(List<ColumnDefinition> columns) {
    Map<String, String> properties = new TreeMap<>();
    for (ColumnDefinition column : columns) {
      StructField field =
          new StructField(column.name(), column.dataType(), true, column.metadata());
      MySqlCollations.of(field)
          .filter(name -> CollationCalls.isBinaryString(field.dataType()))
          .flatMap(MySqlCollations::named)
          .ifPresent(
              collation ->
                  properties.put(ColumnCollations.PROPERTY + field.name(), collation.sqlName()));
    }
    return properties;
  }

  private LogicalPlan withColumns(List<StructField> fields, UnresolvedTableSpec spec) {
    V2CreateTablePlan create = (V2CreateTablePlan) parsed;
    List<ColumnDefinition> columns =
        fields.stream()
            .map(field -> ColumnDefinition.fromV1Column(field, new LimitedParser()))
            .toList();
    return new CreateTable(create.name(), Trees.seq(columns), create.partitioning(), spec, false);
  }

  private static TableDefinition definition(
      TableName target, LogicalPlan create, SchemaExecutor schemas) {
    LogicalPlan plan =
        analyze(
            create,
            new ResolvedIdentifier(
                SessionlessSpark.catalog(schemas.context()),
                SparkIdentifiers.of(target),
                Trees.seq(List.of())));
    TableSpec spec = (TableSpec) Trees.field(plan, "tableSpec").orElseThrow();
    List<ColumnDefinition> columns =
        Trees.list(
            plan instanceof ReplaceTable replace
                ? replace.columns()
                : ((CreateTable) plan).columns());
    Map<String, String> properties = collationsOf(columns);
    properties.putAll(CollectionConverters.asJava(CatalogV2Util.convertTableProperties(spec)));
    TableInfo info =
        new TableInfo.Builder()
            .withColumns(
                columns.stream()
                    .map(column -> column.toV2Column("CREATE TABLE"))
                    .toArray(Column[]::new))
            .withPartitions(
                Trees.list(((V2CreateTablePlan) plan).partitioning()).toArray(Transform[]::new))
            .withConstraints(Trees.list(spec.constraints()).toArray(Constraint[]::new))
            .build();
    return CreateTableTranslator.definition(target, info, properties);
  }

  private void alter(TableChanges changes, SchemaExecutor schemas) {
    LogicalPlan plan =
        analyze(parsed, SessionlessSpark.resolved(schemas.context(), changes.schema()));
    if (!(plan instanceof CreateIndex index)) {
      changes.apply(Trees.list(((AlterTableCommand) plan).changes()).toArray(TableChange[]::new));
    } else if (!index.ignoreIfExists() || changes.schema().index(index.indexName()).isEmpty()) {
      Map<String, String> options = new TreeMap<>(CollectionConverters.asJava(index.properties()));
      if (!index.indexType().isEmpty()) {
        options.put(SupportsIndex.PROP_TYPE, index.indexType());
      }
      List<String> columns = new ArrayList<>();
      for (var column : Trees.list(index.columns())) {
        columns.add(column._1().name().mkString("."));
        CollectionConverters.asJava(column._2())
            .forEach((key, value) -> options.put(column._1().name().last() + "." + key, value));
      }
      new MySqlAlteration(changes, schemas)
          .add(
              new ElementSpec.IndexSpec(
                  Optional.of(index.indexName()),
                  IndexedTable.isUnique(index.indexName(), options),
                  columns));
    }
  }

  /** Analyzes a command whose only child is the name of its table. */
  private static LogicalPlan analyze(LogicalPlan command, LogicalPlan table) {
    Analyzer analyzer = GeneratedColumnAnalyzer$.MODULE$;
    // The connector resolves the condition of a check from its text.
    LogicalPlan prepared =
        command
            .withNewChildren(Trees.seq(List.of(table)))
            .transformExpressionsUp(
                Trees.everywhere(
                    node ->
                        node instanceof CheckConstraint
                            ? node.mapChildren(condition -> Literal.TrueLiteral())
                            : node));
    LogicalPlan plan = new ConstraintDdlRule().apply(analyzer.execute(prepared));
    analyzer.checkAnalysis(plan);
    // Spark's optimizer would reduce each default to a literal, which its conversion requires.
    return ConstantFolding.apply(ComputeCurrentTime.apply(ReplaceExpressions.apply(plan)));
  }

  static SqlException unsupported(SqlText text) {
    return UnsupportedDdl.feature("The statement \"" + text + '"');
  }
}
