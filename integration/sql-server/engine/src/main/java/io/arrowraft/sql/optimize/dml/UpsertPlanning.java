package io.arrowraft.sql.optimize.dml;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.optimize.ParameterSlot;
import io.arrowraft.sql.optimize.PlanTrees;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.WritePlan.ColumnInput;
import io.arrowraft.sql.optimize.WritePlan.Upsert;
import io.arrowraft.sql.optimize.WritePlan.UpsertArgument;
import io.arrowraft.sql.optimize.WritePlan.UpsertArgument.Origin;
import io.arrowraft.sql.optimize.WritePlan.Values;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.AliasIdentifier;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.types.DataType;

/**
 * Plans {@code ON DUPLICATE KEY UPDATE} as a query over one row of parameters. That row has the
 * name of the table and the columns of the existing row. {@code VALUES(c)}, {@code alias.c} and the
 * columns of the source query are rewritten to further columns of it.
 */
final class UpsertPlanning {
  private final Planning planning;
  private final InsertSyntax syntax;
  private final TableSchema table;
  private final List<Integer> inserted;

  /** The names by which the assignments can refer to other rows than the existing one. */
  private final Map<String, Input> others = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /** The columns of the row of parameters, by name. */
  private final Map<String, Input> used = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private record Input(UpsertArgument argument, DataType type) {}

  UpsertPlanning(
      Planning planning, InsertSyntax syntax, TableSchema table, List<Integer> inserted) {
    this.planning = planning;
    this.syntax = syntax;
    this.table = table;
    this.inserted = inserted;
  }

  void addSourceColumn(Attribute column, int ordinal) {
    Input input = new Input(new UpsertArgument(Origin.SOURCE, ordinal), column.dataType());
    String qualifier = column.qualifier().isEmpty() ? null : column.qualifier().last();
    addName(qualifier, column.name(), input, true);
  }

  private void addName(String qualifier, String column, Input input, boolean alsoUnqualified) {
    if (qualifier != null && !qualifier.equalsIgnoreCase(table.name())) {
      others.putIfAbsent(qualifier + "." + column, input);
    }
    if (alsoUnqualified && table.column(column).isEmpty()) {
      others.putIfAbsent(column, input);
    }
  }

  private Input columnOf(Origin origin, int position) {
    return new Input(
        new UpsertArgument(origin, position),
        SparkTypes.toSpark(table.columns().get(position).type()));
  }

  private void addRowAlias() {
    List<String> names = syntax.columnAliases;
    if (syntax.rowAlias.equalsIgnoreCase(table.name())) {
      throw SqlError.AMBIGUOUS_COLUMN.exception(
          "The row alias '%s' is the name of the table. Choose another.", syntax.rowAlias);
    }
    if (!names.isEmpty() && names.size() != inserted.size()) {
      throw SqlError.COLUMN_COUNT_MISMATCH.exception(
          "The row alias names %d columns, but %d are inserted.", names.size(), inserted.size());
    }
    for (int i = 0; i < (names.isEmpty() ? table.columns().size() : names.size()); i++) {
      int position = names.isEmpty() ? i : inserted.get(i);
      String name = names.isEmpty() ? table.columns().get(i).name() : names.get(i);
      addName(syntax.rowAlias, name, columnOf(Origin.PROPOSED, position), !names.isEmpty());
    }
  }

  Upsert plan() {
    if (syntax.rowAlias != null) {
      addRowAlias();
    }
    SelectList select = new SelectList(planning);
    List<ColumnInput> inputs = new ArrayList<>();
    for (Assignment assignment : syntax.updates) {
      ChangePlanning.requireQualifier(assignment, table.name());
      useExisting(assignment.column());
      Assignment rewritten = new Assignment(assignment.name(), rewrite(assignment.value()));
      select.update(table, rewritten, inputs);
    }
    int firstSlot = planning.slotCount();
    List<NamedExpression> row = new ArrayList<>();
    used.forEach(
        (name, input) ->
            row.add(
                PlanTrees.alias(
                    new ParameterSlot(firstSlot + row.size(), input.type(), true), name)));
    AliasIdentifier name = new AliasIdentifier(table.name(), seq(List.of(table.namespace())));
    SubqueryAlias arguments = new SubqueryAlias(name, new Project(seq(row), new OneRowRelation()));
    Upsert upsert =
        new Upsert(
            new Values(select.plan(arguments), List.copyOf(inputs)),
            firstSlot,
            used.values().stream().map(Input::argument).toList());
    if (readsExistingRow(upsert)) {
      planning.require(Privilege.SELECT, table.tableName());
    }
    return upsert;
  }

  /**
   * Examines the plan, because {@code *} and {@code IDENTIFIER} read columns without their names.
   */
  private static boolean readsExistingRow(Upsert upsert) {
    return PlanTrees.expressions(upsert.values().query().optimized()).stream()
        .anyMatch(
            part ->
                part instanceof ParameterSlot parameter
                    && parameter.slot() >= upsert.firstSlot()
                    && upsert.arguments().get(parameter.slot() - upsert.firstSlot()).origin()
                        == Origin.EXISTING);
  }

  /** Adds a column of the existing row, if the table has one of this name. */
  private void useExisting(String name) {
    table
        .column(name)
        .ifPresent(
            column ->
                used.put(column.name(), columnOf(Origin.EXISTING, table.indexOf(column.id()))));
  }

  private List<Token> rewrite(List<Token> value) {
    List<Token> out = new ArrayList<>();
    for (TokenCursor in = new TokenCursor(planning.text(), value); !in.atEnd(); ) {
      Token token = in.peek();
      boolean first = token.isName() && !in.peek(-1).is(".");
      Input qualified =
          first && in.peek(1).is(".") ? others.get(token.text() + "." + in.peek(2).text()) : null;
      if (first && (in.accept("VALUES", "(") || in.accept("VALUE", "("))) {
        List<String> name = in.qualifiedName();
        in.expect(")");
        out.add(
            use(
                token,
                columnOf(
                    Origin.PROPOSED, InsertTarget.position(table, name.get(name.size() - 1)))));
      } else if (qualified != null) {
        in.seek(in.position() + 3);
        out.add(use(token, qualified));
      } else {
        if (token.isName() && others.containsKey(token.text())) {
          used.putIfAbsent(token.text(), others.get(token.text()));
        } else if (token.isName()) {
          useExisting(token.text());
        }
        out.add(in.next());
      }
    }
    return out;
  }

  /** Returns a name for an input that no table's column is likely to have. */
  private Token use(Token replaced, Input input) {
    String name = "$" + input.argument().origin() + input.argument().position();
    used.put(name, input);
    return replaced.with(Token.Kind.QUOTED_NAME, name);
  }
}
