package io.arrowraft.spark.planner.ddl;

import static io.arrowraft.spark.planner.ddl.RowExpressionTranslator.sessionZone;

import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowExpression.Conversion;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.Analyzer;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAlias;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction$;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SemiStructuredExtract;
import org.apache.spark.sql.catalyst.parser.CatalystSqlParser;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation$;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.catalyst.util.ResolveDefaultColumns;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.execution.datasources.ApplyCharTypePadding$;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.runtime.BoxedUnit;

/**
 * Translates the SQL of a default, a generated column or a CHECK constraint to a {@link
 * RowExpression}. Spark's analyzer resolves the text, always in ANSI mode and with built-in
 * functions only, and evaluates the constant subexpressions.
 */
final class ExpressionTranslator {
  /** The comment with which {@link #sql} records a time zone other than that of the session. */
  private static final Pattern ZONE_COMMENT =
      Pattern.compile("(?s)\\s*\\((?<sql>.*\\S)\\s*/\\* time zone (?<zone>\\S+) \\*/\\s*\\)\\s*");

  private static final Pattern CAST_FUNCTION =
      Pattern.compile(
          "(?i)boolean|(tiny|small|big)?int|float|double|decimal|date|timestamp|string");

  /**
   * Encloses a text that could have another meaning in Spark. No such function exists, so Spark
   * cannot evaluate the text. A comment would not do, because some clients remove comments.
   */
  private static final String MYSQL_MARKER = "declared_in_mysql(";

  private final String owner;
  private final String sql;
  private final ZoneId zone;
  private final Column[] columns;
  private final @Nullable Expression analyzed;

  /**
   * Analyzes an expression.
   *
   * @param owner what the expression defines, for errors, such as {@code "column total"}
   */
  ExpressionTranslator(String owner, String sql, Column... columns) {
    this.owner = owner;
    this.columns = columns;
    if (sql.startsWith(MYSQL_MARKER)) {
      throw CreateTableTranslator.unsupported(
          "The expression of %s (%s) is in MySQL's dialect. Use CREATE TABLE LIKE, or declare it through the SQL server."
              .formatted(owner, sql));
    }
    Matcher zoned = ZONE_COMMENT.matcher(sql);
    this.sql = zoned.matches() ? zoned.group("sql") : sql;
    this.zone = zoned.matches() ? DateTimeUtils.getZoneId(zoned.group("zone")) : sessionZone();
    this.analyzed = withStoredSemantics(() -> analyze(sql, columns));
  }

  /**
   * Formats a stored expression as SQL that this class translates to an equivalent expression, or
   * rejects.
   */
  static String sql(RowExpression stored, TableSchema table) {
    if (!hasSparkSql(stored, table)) {
      return MYSQL_MARKER + ExpressionSql.of(stored, table.columns()) + ")";
    }
    String text =
        stored.isOfMySql()
            ? ExpressionSql.ofTranslation(withExplicitCasts(stored), table.columns())
            : ExpressionSql.of(stored, table.columns());
    return ExpressionSql.timeZone(stored)
        .filter(zone -> !zone.normalized().equals(sessionZone().normalized()))
        .map(zone -> "(" + text + " /* time zone " + zone.getId() + " */)")
        .orElse(text);
  }

  /** Returns false for an expression of MySQL that needs its functions, collations or rounding. */
  static boolean hasSparkSql(RowExpression stored, TableSchema table) {
    if (!stored.isOfMySql()) {
      return true;
    }
    for (io.arrowraft.table.Column column : table.columns()) {
      boolean isTarget =
          column.generator().flatMap(ColumnGenerator::formula).filter(stored::equals).isPresent();
      if ((column.collation().isPresent() && stored.readsAny(List.of(column.id())))
          || (isTarget && !isAssignedAlike(ExpressionTypes.of(stored), column.type()))) {
        return false;
      }
    }
    return !callsFunction(stored) && stored.nodes().noneMatch(ExpressionTranslator::mayLoseScale);
  }

  /** Spark reduces the scale of a decimal result that would exceed the largest precision. */
  private static boolean mayLoseScale(RowExpression node) {
    return node instanceof RowExpression.Call call
        && call.resultType().orElse(null) instanceof DataType.Decimal result
        && result.precision() == DataType.DECIMAL_PRECISION_MAX;
  }

  private static boolean isAssignedAlike(DataType from, DataType to) {
    return from.kind() == to.kind() || (from.isInteger() && to.isNumeric());
  }

  private static boolean callsFunction(RowExpression expression) {
    return expression.nodes().anyMatch(RowExpression.FunctionCall.class::isInstance);
  }

  /** Spark would not add the casts of MySQL's binder, such as that of an INT operand to BIGINT. */
  private static RowExpression withExplicitCasts(RowExpression expression) {
    RowExpression node = expression.mapOperands(ExpressionTranslator::withExplicitCasts);
    return node instanceof Conversion cast && !(cast.operand() instanceof RowExpression.Constant)
        ? cast.operand().cast(cast.type())
        : node;
  }

  /** Runs an action without the session settings that would change the meaning of an expression. */
  private <T> T withStoredSemantics(Supplier<T> action) {
    SQLConf conf = SQLConf.get().clone();
    conf.setConfString("spark.sql.session.timeZone", zone.getId());
    conf.setConfString("spark.sql.ansi.enabled", "true");
    conf.setConfString("spark.sql.caseSensitive", "false");
    conf.setConfString("spark.sql.decimalOperations.allowPrecisionLoss", "true");
    return SQLConf.withExistingConf(conf, action::get);
  }

  private static @Nullable Expression analyze(String sql, Column[] columns) {
    StructType row = new StructType();
    for (Column column : columns) {
      // Writers apply the collation of a column themselves.
      row =
          row.add(
              column.name(),
              CollationCalls.ofSparkType(column.dataType())
                  .flatMap(any -> SparkTypes.fromSpark(column.dataType()))
                  .map(type -> SparkTypes.declared(TextType.withCollation(type, Optional.empty())))
                  .orElse(column.dataType()));
    }
    NamedExpression parsed =
        new UnresolvedAlias(
            new CatalystSqlParser()
                .parseExpression(sql)
                .transformUp(Trees.everywhere(ExpressionTranslator::spelledOut)),
            Option.empty());
    Analyzer analyzer = ResolveDefaultColumns.DefaultColumnAnalyzer$.MODULE$;
    LogicalPlan plan =
        analyzer.execute(
            new Project(
                Trees.seq(List.of(parsed)),
                LocalRelation$.MODULE$.apply(
                    CharVarcharUtils.replaceCharVarcharWithStringInSchema(row))));
    // Rules skip a plan that has been checked.
    LogicalPlan padded = plan.resolved() ? ApplyCharTypePadding$.MODULE$.apply(plan) : plan;
    analyzer.checkAnalysis(padded);
    // Aggregates, windows and generators change the shape of the plan.
    return padded instanceof Project project
            && project.child().children().isEmpty()
            && project.projectList().size() == 1
        ? RowExpressionTranslator.expanded((Expression) project.projectList().head())
        : null;
  }

  /**
   * Rewrites {@code v:path}, which only a session's analyzer resolves, and calls such as {@code
   * int(x)}, whose cast would look as if Spark had added it.
   */
  private static Expression spelledOut(Expression node) {
    if (node instanceof SemiStructuredExtract extract) {
      Expression path = CatalystValues.literal(extract.field(), DataTypes.StringType);
      return UnresolvedFunction$.MODULE$.apply(
          "variant_get", Trees.seq(List.of(extract.child(), path)), false);
    }
    if (node instanceof UnresolvedFunction call
        && call.children().size() == 1
        && CAST_FUNCTION.matcher(call.nameParts().last()).matches()) {
      Cast cast =
          new Cast(
              call.children().head(),
              new CatalystSqlParser().parseDataType(call.nameParts().last()),
              Option.empty());
      cast.setTagValue(Cast.USER_SPECIFIED_CAST(), BoxedUnit.UNIT);
      return cast;
    }

    return node;
  }

  /** Returns whether the expression has the same value whenever and wherever it is evaluated. */
  boolean isConstant() {
    return analyzed != null && RowExpressionTranslator.isConstant(analyzed);
  }

  /** Returns the expression with columns referenced by name, or rejects it. */
  RowExpression translate() {
    if (analyzed == null) {
      throw rejected("an aggregate, window or generator function");
    }
    try {
      RowExpression.Declared translated =
          withStoredSemantics(
              () ->
                  new RowExpressionTranslator(UnaryOperator.identity())
                      .translate(analyzed, RowExpression.Declared.Dialect.SPARK, textParts()));
      // Operators are printed as Spark SQL, but the library's functions have other names and
      // arguments.
      return (callsFunction(translated) ? translated : translated.operand()).inTimeZone(zone);
    } catch (NotPushableException unsupported) {
      throw rejected(String.valueOf(unsupported.getMessage()));
    } catch (SchemaException | ValueException invalid) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Cannot store the expression of %s (%s). %s".formatted(owner, sql, invalid.getMessage()),
          invalid);
    }
  }

  /** Splits the text at its column names: {@code lower(email)} has three parts. */
  private List<RowExpression> textParts() {
    Map<Integer, UnresolvedAttribute> byStart = new TreeMap<>();
    for (UnresolvedAttribute name :
        Trees.nodes(new CatalystSqlParser().parseExpression(sql), UnresolvedAttribute.class)) {
      if (Stream.of(columns)
          .map(Column::name)
          .anyMatch(name.nameParts().head()::equalsIgnoreCase)) {
        byStart.put((Integer) name.origin().startIndex().get(), name);
      }
    }
    List<RowExpression> parts = new ArrayList<>();
    int end = 0;
    for (Map.Entry<Integer, UnresolvedAttribute> entry : byStart.entrySet()) {
      // The parser counts code points.
      parts.add(RowExpression.value(sql.substring(end, sql.offsetByCodePoints(0, entry.getKey()))));
      parts.add(new RowExpression.Name(Trees.list(entry.getValue().nameParts())));
      end = sql.offsetByCodePoints(0, (Integer) entry.getValue().origin().stopIndex().get() + 1);
    }
    parts.add(RowExpression.value(sql.substring(end)));
    return parts;
  }

  private RuntimeException rejected(String part) {
    return CreateTableTranslator.unsupported(
        "The expression of %s (%s) contains %s, which not all writers of the table can evaluate. Use the operators and functions that the manual lists under \"Stored expressions\", or evaluate the expression in the query that writes the rows."
            .formatted(owner, sql, part));
  }
}
