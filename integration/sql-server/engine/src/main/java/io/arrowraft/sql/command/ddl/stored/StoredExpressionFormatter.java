package io.arrowraft.sql.command.ddl.stored;

import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.tree.query.ArithmeticExpression;
import io.arrowraft.sql.parser.tree.query.BetweenPredicate;
import io.arrowraft.sql.parser.tree.query.CastExpression;
import io.arrowraft.sql.parser.tree.query.CastType;
import io.arrowraft.sql.parser.tree.query.CollateExpression;
import io.arrowraft.sql.parser.tree.query.ComparisonPredicate;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.ExtractExpression;
import io.arrowraft.sql.parser.tree.query.InListPredicate;
import io.arrowraft.sql.parser.tree.query.IntervalExpression;
import io.arrowraft.sql.parser.tree.query.IsNullPredicate;
import io.arrowraft.sql.parser.tree.query.LikePredicate;
import io.arrowraft.sql.parser.tree.query.LogicalExpression;
import io.arrowraft.sql.parser.tree.query.NotExpression;
import io.arrowraft.sql.parser.tree.query.RowConstructor;
import io.arrowraft.sql.parser.tree.query.SearchedCaseExpression;
import io.arrowraft.sql.parser.tree.query.SimpleCaseExpression;
import io.arrowraft.sql.parser.tree.query.TimestampAddExpression;
import io.arrowraft.sql.parser.tree.query.TimestampDiffExpression;
import io.arrowraft.sql.parser.tree.query.TrimExpression;
import io.arrowraft.sql.parser.tree.query.TruthPredicate;
import io.arrowraft.sql.parser.tree.query.UnaryExpression;
import io.arrowraft.sql.parser.tree.query.WhenClause;
import io.arrowraft.sql.parser.tree.query.XorExpression;
import io.arrowraft.table.RowExpression;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * Formats an expression as MySQL shows it in {@code SHOW CREATE TABLE}. For example, {@code a > 0
 * AND b IN (1, 2)} becomes {@code ((a > 0) and (b in (1,2)))}, with the names in backquotes.
 *
 * <p>The result alternates between text and column references, so that it follows the renaming of a
 * column.
 */
final class StoredExpressionFormatter extends StorableExprVisitor<Void> {
  private static final String OPERAND = "?";

  private final List<RowExpression> parts = new ArrayList<>();

  /** The text after the last column reference. */
  private final StringBuilder text = new StringBuilder();

  private StoredExpressionFormatter() {}

  /** Returns the parts of {@link RowExpression.Declared#text}. */
  static List<RowExpression> format(Expr expression) {
    StoredExpressionFormatter formatter = new StoredExpressionFormatter();
    expression.accept(formatter);
    formatter.flushText();
    return formatter.parts;
  }

  @Override
  public Void visitName(Expr.Name node) {
    flushText();
    parts.add(RowExpression.column(node.last()));
    return null;
  }

  @Override
  public Void visitConstant(Expr.Constant node) {
    text.append(literal(node.value()));
    return null;
  }

  @Override
  public Void visitCall(Expr.Call node) {
    if (node.name().equals("get_format")
        && node.arguments().get(0) instanceof Expr.Constant first
        && first.value() instanceof LiteralValue.Text keyword) {
      return print("get_format(" + keyword.value() + ", ?)", node.arguments().get(1));
    }
    text.append(node.name());
    return printList(node.arguments(), ",");
  }

  @Override
  public Void visitLogical(LogicalExpression node) {
    return printList(node.operands(), " " + keyword(node.operator()) + " ");
  }

  @Override
  public Void visitXor(XorExpression node) {
    return print("(? xor ?)", node.left(), node.right());
  }

  /**
   * Three predicates contain their negation: {@code NOT a IS NULL} becomes {@code (a is not null)}.
   */
  @Override
  public Void visitNot(NotExpression node) {
    if (node.operand() instanceof IsNullPredicate isNull) {
      return print("(? is not null)", isNull.value());
    } else if (node.operand() instanceof BetweenPredicate between) {
      return print("(? not between ? and ?)", between.value(), between.min(), between.max());
    } else if (node.operand() instanceof InListPredicate inList) {
      return printInList(inList, "not in");
    }
    return print("(not(?))", node.operand());
  }

  @Override
  public Void visitComparison(ComparisonPredicate node) {
    return print("(? " + node.operator().symbol() + " ?)", node.left(), node.right());
  }

  @Override
  public Void visitIsNull(IsNullPredicate node) {
    return print("(? is null)", node.value());
  }

  @Override
  public Void visitTruth(TruthPredicate node) {
    return print(node.expected() ? "(? is true)" : "(? is false)", node.value());
  }

  @Override
  public Void visitBetween(BetweenPredicate node) {
    return print("(? between ? and ?)", node.value(), node.min(), node.max());
  }

  @Override
  public Void visitInList(InListPredicate node) {
    return printInList(node, "in");
  }

  @Override
  public Void visitLike(LikePredicate node) {
    print(node.binary() ? "(? like binary ?" : "(? like ?", node.value(), node.pattern());
    return node.escapesWithBackslash() ? print(")") : print(" escape ?)", node.escape());
  }

  @Override
  public Void visitArithmetic(ArithmeticExpression node) {
    return print("(? " + node.operator().symbol() + " ?)", node.left(), node.right());
  }

  @Override
  public Void visitUnary(UnaryExpression node) {
    return print(node.operator().symbol() + "(?)", node.operand());
  }

  @Override
  public Void visitSimpleCase(SimpleCaseExpression node) {
    print("(case ?", node.operand());
    return printBranches(node.whenClauses(), node.otherwise());
  }

  @Override
  public Void visitSearchedCase(SearchedCaseExpression node) {
    print("(case");
    return printBranches(node.whenClauses(), node.otherwise());
  }

  @Override
  public Void visitCast(CastExpression node) {

    return print("cast(? as " + typeName(node.type()) + ")", node.value());
  }

  @Override
  public Void visitInterval(IntervalExpression node) {
    return print("interval ? " + keyword(node.unit()), node.amount());
  }

  @Override
  public Void visitExtract(ExtractExpression node) {
    return print("extract(" + keyword(node.unit()) + " from ?)", node.value());
  }

  @Override
  public Void visitRow(RowConstructor node) {
    return printList(node.values(), ",");
  }

  @Override
  public Void visitCollate(CollateExpression node) {
    return print("(? collate " + SqlQuoting.identifier(node.collation()) + ")", node.value());
  }

  @Override
  public Void visitTimestampAdd(TimestampAddExpression node) {
    return print("timestampadd(" + node.unit() + ",?,?)", node.amount(), node.start());
  }

  @Override
  public Void visitTimestampDiff(TimestampDiffExpression node) {
    return print("timestampdiff(" + node.unit() + ",?,?)", node.start(), node.end());
  }

  @Override
  public Void visitTrim(TrimExpression node) {
    return print("trim(" + keyword(node.side()) + " ? from ?)", node.removed(), node.value());
  }

  /** Appends a template in which each {@code ?} stands for the next operand. */
  private Void print(String template, Expr... operands) {
    int start = 0;
    for (Expr operand : operands) {
      int end = template.indexOf(OPERAND, start);
      text.append(template, start, end);
      operand.accept(this);
      start = end + OPERAND.length();
    }
    text.append(template, start, template.length());
    return null;
  }

  private Void printList(List<Expr> elements, String separator) {
    String operands = String.join(separator, Collections.nCopies(elements.size(), OPERAND));
    return print("(" + operands + ")", elements.toArray(Expr[]::new));
  }

  private Void printInList(InListPredicate predicate, String operator) {
    print("(? " + operator + " ", predicate.value());
    printList(predicate.candidates(), ",");
    return print(")");
  }

  private Void printBranches(List<WhenClause> whenClauses, Expr otherwise) {
    for (WhenClause when : whenClauses) {
      print(" when ? then ?", when.operand(), when.result());
    }
    return print(" else ? end)", otherwise);
  }

  private void flushText() {
    parts.add(RowExpression.value(text.toString()));
    text.setLength(0);
  }

  private static String literal(LiteralValue literal) {
    if (literal instanceof LiteralValue.Text string) {
      return "_utf8mb4" + SqlQuoting.string(string.value());
    } else if (literal instanceof LiteralValue.Binary binary) {
      return (binary.numeric() ? "X'" : "_binary X'") + binary.hex().toLowerCase(Locale.ROOT) + "'";
    } else if (literal instanceof LiteralValue.Int number) {
      return signed(Long.toString(number.value()));
    } else if (literal instanceof LiteralValue.Decimal number) {
      return signed(number.value().toPlainString());
    } else if (literal instanceof LiteralValue.WideDecimal number) {
      return number.digits();
    } else if (literal instanceof LiteralValue.Real number) {
      // Without an exponent, the text would be read back as a DECIMAL.
      String digits = Double.toString(number.value());
      return signed(digits.contains("E") ? digits : digits + "e0");
    }
    return literal instanceof LiteralValue.Bool truth ? Boolean.toString(truth.value()) : "NULL";
  }

  /** MySQL shows a sign as an operator: {@code -1} becomes {@code -(1)}. */
  private static String signed(String number) {
    return number.startsWith("-") ? "-(" + number.substring(1) + ")" : number;
  }

  private static String typeName(CastType type) {
    if (type instanceof CastType.Char string) {
      return withLength("char", string.length())
          + string.characterSet().map(name -> " charset " + name).orElse("");
    } else if (type instanceof CastType.Binary binary) {
      return withLength("binary", binary.length());
    } else if (type instanceof CastType.Decimal decimal) {
      return "decimal(" + decimal.precision() + "," + decimal.scale() + ")";
    } else if (type instanceof CastType.Datetime datetime) {
      return withFraction("datetime", datetime.fractionDigits());
    } else if (type instanceof CastType.Time time) {
      return withFraction("time", time.fractionDigits());
    }
    return keyword((CastType.Plain) type);
  }

  private static String withLength(String type, OptionalLong length) {
    return length.isPresent() ? type + "(" + length.getAsLong() + ")" : type;
  }

  private static String withFraction(String type, long digits) {
    return digits == 0 ? type : type + "(" + digits + ")";
  }

  private static String keyword(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
