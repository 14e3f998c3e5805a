package io.arrowraft.sql.expression.collation.name;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.collation.Collation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.catalyst.trees.TreeNodeTag;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Resolves MySQL's names of collations and character sets. An empty result is the comparison of
 * bytes.
 */
public final class MySqlCollations {
  /** The name of the comparison of bytes. */
  public static final String BINARY = "utf8mb4_0900_bin";

  /** The character set, and its collation, that declares columns of bytes instead of strings. */
  public static final String OF_BYTES = "binary";

  /** Marks a {@code LIKE} whose escape character may precede any character, as in MySQL. */
  public static final TreeNodeTag<Boolean> ESCAPES_ANY_CHARACTER =
      new TreeNodeTag<>("arrowraft.escapesAnyCharacter");

  /** The collation of a table that names none, in a database that names none. */
  public static final String DEFAULT = Collation.UTF8MB4_0900_AI_CI.sqlName();

  /**
   * The property of a table or a database with the collation that its new columns or tables
   * inherit.
   */
  public static final String PROPERTY = TableProperties.MYSQL_COLLATION;

  /** The closest collations to latin1's other collations. */
  private static final Map<String, Collation> LATIN1 =
      Map.of(
          "latin1_general_ci", Collation.UTF8MB4_0900_AS_CI,
          "latin1_general_cs", Collation.UTF8MB4_BIN,
          "latin1_bin", Collation.UTF8MB4_BIN);

  private MySqlCollations() {}

  /**
   * Returns the collation with a name. A name for utf8mb3 or ASCII selects the same collation of
   * utf8mb4.
   */
  public static Optional<Collation> named(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (List.of(BINARY, OF_BYTES, "utf8_binary").contains(lower)) {
      return Optional.empty();
    } else if (LATIN1.containsKey(lower)) {
      return Optional.of(LATIN1.get(lower));
    }
    return Optional.of(
        Collation.named(lower)
            .or(() -> Collation.named(lower.replaceFirst("^(utf8|utf8mb3|ascii)_", "utf8mb4_")))
            .orElseThrow(
                () ->
                    SqlError.UNKNOWN_COLLATION.exception(
                        "Unknown collation: '%s'. SHOW COLLATION lists the supported ones.",
                        name)));
  }

  public static String nameOf(Optional<Collation> collation) {
    return collation.map(Collation::sqlName).orElse(BINARY);
  }

  /**
   * Returns the standard name of the collation that the clauses of a definition select, or empty if
   * it has neither.
   */
  public static Optional<String> declared(
      Optional<String> characterSet, Optional<String> collation) {
    return collation
        .map(name -> name.equalsIgnoreCase(OF_BYTES) ? OF_BYTES : nameOf(named(name)))
        .or(() -> characterSet.map(MySqlCollations::defaultOf));
  }

  /** Returns the character set under which a collation with a standard name is reported. */
  public static String characterSetOf(String collation) {
    return collation.startsWith("latin1_")
        ? "latin1"
        : collation.equals(OF_BYTES) ? OF_BYTES : "utf8mb4";
  }

  private static String defaultOf(String characterSet) {
    return switch (characterSet.toLowerCase(Locale.ROOT)) {
      case OF_BYTES -> OF_BYTES;
      case "latin1" -> Collation.LATIN1_SWEDISH_CI.sqlName();
      case "utf8mb4" -> DEFAULT;
      default -> Collation.UTF8MB4_GENERAL_CI.sqlName();
    };
  }

  /**
   * Returns the collation for the new columns of a table. A table that Spark or Java has created is
   * binary.
   */
  public static String ofTable(Map<String, String> properties) {
    return properties.getOrDefault(
        PROPERTY,
        nameOf(Collation.named(properties.getOrDefault(TableCatalog.PROP_COLLATION, ""))));
  }

  /** Returns the collation for the new tables of a database. */
  public static String ofDatabase(Map<String, String> properties) {
    return properties.getOrDefault(PROPERTY, DEFAULT);
  }

  /** Returns the name of the collation in the metadata of a column of a query or a view. */
  public static Optional<String> of(StructField column) {
    return Optional.of(PROPERTY)
        .filter(column.metadata()::contains)
        .map(column.metadata()::getString);
  }

  /** Returns {@code text COLLATE name}. {@code CollationRule} removes the call. */
  public static Expression collate(Expression text, String name) {
    return call("collated", text, name);
  }

  /**
   * Like {@link #collate}, for the collation that a variable has kept, over which a column's has
   * precedence.
   */
  public static Expression collateVariable(Expression text, String name) {
    return call("collatedVariable", text, name);
  }

  private static Expression call(String method, Expression text, String name) {
    Expression standard =
        new Literal(UTF8String.fromString(nameOf(named(name))), DataTypes.StringType);
    return Trees.staticCall(
        MySqlCollations.class, method, DataTypes.StringType, List.of(text, standard));
  }

  /** Evaluates {@link #collate}, for the constants that are computed during analysis. */
  public static UTF8String collated(UTF8String text, UTF8String name) {
    return text;
  }

  /** Evaluates {@link #collateVariable}. */
  public static UTF8String collatedVariable(UTF8String text, UTF8String name) {
    return text;
  }

  /** Returns whether an expression is the result of {@link #collateVariable}. */
  public static boolean isVariable(Expression node) {
    return isCollate(node) && ((StaticInvoke) node).functionName().equals("collatedVariable");
  }

  /**
   * Returns whether an expression is the result of {@link #collate} or {@link #collateVariable}.
   */
  public static boolean isCollate(Expression node) {
    return node instanceof StaticInvoke call && call.staticObject() == MySqlCollations.class;
  }
}
