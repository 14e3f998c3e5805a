package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowExpression.Call;
import io.arrowraft.table.RowExpression.Conversion;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.analysis.Analyzer;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAlias;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction$;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionDef;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionRef;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Lower;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.sql.catalyst.expressions.SemiStructuredExtract;
import org.apache.spark.sql.catalyst.expressions.StringLocate;
import org.apache.spark.sql.catalyst.expressions.UnaryPositive;
import org.apache.spark.sql.catalyst.expressions.Upper;
import org.apache.spark.sql.catalyst.expressions.With;
import org.apache.spark.sql.catalyst.expressions.variant.VariantGet;
import org.apache.spark.sql.catalyst.parser.CatalystSqlParser;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation$;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.trees.TreeNodeTag;
import org.apache.spark.sql.catalyst.trees.TreePattern;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.catalyst.util.ResolveDefaultColumns;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.execution.datasources.ApplyCharTypePadding$;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.NumericType;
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
      Pattern.compile("/\\* time zone (\\S+) \\*/\\s*\\)\\s*$");

  private static final Pattern CAST_FUNCTION =
      Pattern.compile(
          "(?i)boolean|(tiny|small|big)?int|float|double|decimal|date|timestamp|string");

  /** Marks a function of Spark that stands in for one of MySQL during the analysis. */
  private static final TreeNodeTag<RowOperator> STANDS_FOR =
      new TreeNodeTag<>("arrowraft.standsFor");

  /** Operators by the name of Spark's class. Some classes exist only in some Spark versions. */
  private static final Map<String, RowOperator> OPERATORS = operators();

  private final String owner;
  private final String sql;
  private final ZoneId zone;
  private final @Nullable Expression analyzed;

  /**
   * Analyzes an expression.
   *
   * @param owner what the expression defines, for errors, such as {@code "column total"}
   */
  ExpressionTranslator(String owner, String sql, Column... columns) {
    this.owner = owner;
    this.sql = sql;
    Matcher comment = ZONE_COMMENT.matcher(sql);
    this.zone = comment.find() ? DateTimeUtils.getZoneId(comment.group(1)) : sessionZone();
    this.analyzed = withStoredSemantics(() -> analyze(sql, columns));
  }

  private static Map<String, RowOperator> operators() {
    Map<String, RowOperator> all = new TreeMap<>();
    for (RowOperator operator : RowOperator.values()) {
      String classes =
          switch (operator) {
            case EQUAL -> "EqualTo";
            case NULL_SAFE_EQUAL -> "EqualNullSafe";
            case LESS -> "LessThan";
            case LESS_OR_EQUAL -> "LessThanOrEqual";
            case GREATER -> "GreaterThan";
            case GREATER_OR_EQUAL -> "GreaterThanOrEqual";
            case CASE -> "CaseWhen If";
            case INTEGER_DIVIDE -> "IntegralDivide";
            case NEGATE -> "UnaryMinus";
            case POWER -> "Pow";
            case TRIM, REPLACE, LPAD, RPAD, INSTR -> "String" + operator;
            case LTRIM -> "StringTrimLeft";
            case RTRIM -> "StringTrimRight";
            case DAY -> "DayOfMonth";
            case ADD_MONTHS -> "AddMonths DateAddYMInterval TimestampAddYMInterval";
            case ADD_MICROSECONDS -> "TimestampAddInterval TimeAdd";
            case DATE_TRUNC -> "TruncTimestamp";
            case DATE_FORMAT -> "DateFormatClass";
            case UNIX_TIMESTAMP -> "UnixTimestamp ToUnixTimestamp ";
            case CURRENT_TIMESTAMP -> "CurrentTimestamp Now";
            default -> operator.name().replace("_", "");
          };
      Stream.of(classes.toLowerCase(Locale.ROOT).split(" "))
          .forEach(name -> all.put(name, operator));
    }
    return all;
  }

  private static ZoneId sessionZone() {
    return DateTimeUtils.getZoneId(SQLConf.get().sessionLocalTimeZone());
  }

  /** Formats a stored expression as SQL that this class translates to an equivalent expression. */
  static String sql(RowExpression stored, TableSchema table) {
    String text = ExpressionSql.of(stored, table.columns());
    return ExpressionSql.timeZone(stored)
        .filter(zone -> !zone.normalized().equals(sessionZone().normalized()))
        .map(zone -> "(" + text + " /* time zone " + zone.getId() + " */)")
        .orElse(text);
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
        ? ((Expression) project.projectList().head())
            .transformDown(Trees.everywhere(ExpressionTranslator::expanded))
        : null;
  }

  /**
   * Rewrites {@code v:path}, which only a session's analyzer resolves, calls such as {@code
   * int(x)}, whose cast would look as if Spark had added it, and MySQL's case mappings.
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
    if (node instanceof UnresolvedFunction call
        && call.children().size() == 1
        && call.nameParts().last().matches("mysql_(lower|upper)")) {
      boolean lower = call.nameParts().last().endsWith("lower");
      Expression text = call.children().head();
      Expression mapping = lower ? new Lower(text) : new Upper(text);
      mapping.setTagValue(STANDS_FOR, lower ? RowOperator.SIMPLE_LOWER : RowOperator.SIMPLE_UPPER);
      return mapping;
    }
    return node;
  }

  /** Replaces a shorthand, such as BETWEEN or {@code nvl}, with its definition. */
  private static Expression expanded(Expression node) {
    if (node instanceof RuntimeReplaceable shorthand) {
      Expression replacement = expanded(shorthand.replacement());
      if (replacement instanceof Cast cast) {
        cast.setTagValue(Cast.USER_SPECIFIED_CAST(), BoxedUnit.UNIT);
      }
      return replacement;
    }
    if (node instanceof With with) {
      Expression inlined = with.child();
      for (CommonExpressionDef common : Trees.list(with.defs())) {
        inlined =
            inlined.transformUp(
                Trees.everywhere(
                    part ->
                        part instanceof CommonExpressionRef use && use.id().equals(common.id())
                            ? common.child()
                            : part));
      }
      return expanded(inlined);
    }
    return node instanceof Alias || node instanceof UnaryPositive
        ? expanded(node.children().head())
        : node;
  }

  /** Returns whether the expression has the same value whenever and wherever it is evaluated. */
  boolean isConstant() {
    return analyzed != null && isConstant(analyzed);
  }

  private static boolean isConstant(Expression node) {
    return node.foldable() && !node.containsPattern(TreePattern.CURRENT_LIKE());
  }

  /** Returns the expression with columns referenced by name, or rejects it. */
  RowExpression translate() {
    if (analyzed == null) {
      throw rejected("an aggregate, window or generator function");
    }
    try {
      return withStoredSemantics(() -> translate(analyzed)).inTimeZone(zone);
    } catch (SchemaException | ValueException invalid) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Cannot store the expression of %s (%s). %s".formatted(owner, sql, invalid.getMessage()),
          invalid);
    }
  }

  private RowExpression translate(Expression node) {
    if (isConstant(node) && !isWidenedLiteral(node)) {

      return new RowExpression.Constant(
          typeOf(node), Optional.ofNullable(ColumnDefaults.evaluate(owner, node)));
    }
    if (node instanceof AttributeReference column) {
      return RowExpression.column(column.name());
    }
    if (node instanceof GetStructField field
        && translate(field.child()) instanceof RowExpression.Name parent) {
      return new RowExpression.Name(
          Stream.concat(
                  parent.path().stream(),
                  Stream.of(field.childSchema().fieldNames()[field.ordinal()]))
              .toList());
    }
    // The syntax v:path::type extracts a variant and then casts it.
    Expression source =
        node instanceof Cast cast
                && !cast.isTryCast()
                && cast.child().dataType().equals(DataTypes.VariantType)
            ? cast.child()
            : node;
    if (source instanceof VariantGet get && get.failOnError()) {
      return RowExpression.call(
          RowOperator.VARIANT_GET,
          translate(get.child()),
          translate(get.path()),
          typeOf(node).sql());
    }
    if (node instanceof Cast cast && !cast.isTryCast()) {
      return new Conversion(translate(cast.child()), typeOf(cast), isImplicit(cast));
    }
    if (node instanceof StringLocate locate
        && locate.start().equals(new Literal(1, DataTypes.IntegerType))) {
      return RowExpression.call(
          RowOperator.INSTR, translate(locate.str()), translate(locate.substr()));
    }
    RowOperator operator =
        node.getTagValue(STANDS_FOR).isDefined()
            ? node.getTagValue(STANDS_FOR).get()
            : OPERATORS.get(node.getClass().getSimpleName().toLowerCase(Locale.ROOT));
    if (operator == null
        || operator == RowOperator.VARIANT_GET
        || (node instanceof BinaryArithmetic arithmetic
            && !arithmetic.evalMode().toString().equals("ANSI"))
        || (node instanceof Like like && like.escapeChar() != '\\')) {
      throw rejected(Trees.sql(node));
    }
    return new Call(operator, arguments(operator, node));
  }

  private List<RowExpression> arguments(RowOperator operator, Expression node) {
    List<Expression> given = Trees.list(node.children());
    return switch (operator) {
      case ADD_MONTHS, ADD_MICROSECONDS -> {
        if (!isConstant(given.get(1))
            || !(given.get(1).eval(InternalRow.empty()) instanceof Number amount)) {
          throw rejected(
              "an interval that is not a constant number of months, days or shorter units");
        }
        // The type of the first operand selects the operator when the SQL text is parsed again.
        RowExpression start = translate(given.get(0));
        yield List.of(
            start instanceof Conversion cast ? cast.operand().cast(cast.type()) : start,
            RowExpression.value(amount));
      }
      case UNIX_TIMESTAMP -> {
        if (!given.get(0).dataType().equals(DataTypes.TimestampType)) {
          throw rejected(Trees.sql(node));
        }
        yield List.of(translate(given.get(0)));
      }
      case MD5, SHA2 ->
          // These functions take strings directly, so the cast to BINARY is not needed.
          given.stream()
              .map(
                  part ->
                      part instanceof Cast cast
                              && cast.dataType().equals(DataTypes.BinaryType)
                              && cast.child().dataType().equals(DataTypes.StringType)
                          ? cast.child()
                          : part)
              .map(this::translate)
              .toList();
      case SUBSTRING ->
          given.stream()
              .limit(
                  given.get(2).equals(new Literal(Integer.MAX_VALUE, DataTypes.IntegerType))
                      ? 2
                      : 3)
              .map(this::translate)
              .toList();
      default -> given.stream().map(this::translate).toList();
    };
  }

  /** Returns whether a node widens a number. It is not folded, so that it is shown as written. */
  private static boolean isWidenedLiteral(Expression node) {
    return node instanceof Cast cast
        && isImplicit(cast)
        && cast.dataType() instanceof NumericType
        && cast.child().dataType() instanceof NumericType
        && (cast.child() instanceof Literal || isWidenedLiteral(cast.child()));
  }

  private static boolean isImplicit(Cast cast) {
    return cast.getTagValue(Cast.USER_SPECIFIED_CAST()).isEmpty();
  }

  private DataType typeOf(Expression node) {
    return SparkTypes.fromSpark(node.dataType())
        .orElseThrow(() -> rejected("a value of type " + node.dataType().sql()));
  }

  private RuntimeException rejected(String part) {
    return CreateTableTranslator.unsupported(
        "The expression of %s (%s) contains %s, which not all writers of the table can evaluate. Use the operators and functions that the manual lists under \"Stored expressions\", or evaluate the expression in the query that writes the rows."
            .formatted(owner, sql, part));
  }
}
