package io.arrowraft.spark.planner.ddl;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;

/**
 * The conditions under which Spark computes the same rows as the SQL server for a view that the
 * server has created. The server stores them among the view's settings, and the catalog checks them
 * whenever it loads the view.
 *
 * @param collation a collation that the query applies and Spark would not
 */
public record ViewConditions(Optional<String> collation, List<Input> inputs) {
  /** The name of the setting. A view that a Spark application has created does not have it. */
  public static final String SETTING = "arrowraft.view.conditions";

  /**
   * A column of a table, or another view, that the query reads.
   *
   * @param column empty for a view
   * @param signature the part of its definition on which the conditions depend
   * @param needsStoredValues whether a {@link TableMapping} of the column could change the result
   * @param outputs the positions of the view's columns that have this column's mapped type in Spark
   */
  public record Input(
      TableName relation,
      String column,
      String signature,
      boolean needsStoredValues,
      List<Integer> outputs) {
    public static Input ofView(TableName name, ViewDefinition view) {
      return new Input(name, "", signatureOf(view), false, List.of());
    }

    public boolean isView() {
      return column.isEmpty();
    }

    /** Names the input in an error message. */
    public String describe() {
      return isView() ? "view " + relation : "column " + column + " of " + relation;
    }

    private Metadata encode() {
      return new MetadataBuilder()
          .putString("namespace", relation.namespace())
          .putString("relation", relation.name())
          .putString("column", column)
          .putString("signature", signature)
          .putBoolean("needsStoredValues", needsStoredValues)
          .putLongArray("outputs", outputs.stream().mapToLong(Integer::longValue).toArray())
          .build();
    }

    private static Input decode(Metadata fields) {
      return new Input(
          new TableName(fields.getString("namespace"), fields.getString("relation")),
          fields.getString("column"),
          fields.getString("signature"),
          fields.getBoolean("needsStoredValues"),
          LongStream.of(fields.getLongArray("outputs")).mapToObj(Math::toIntExact).toList());
    }
  }

  /** Returns a signature that a longer VARCHAR, another default or a comment does not change. */
  public static String signatureOf(Column column) {
    String values =
        column.type().sql()
            + column.collation().map(collation -> " " + collation.sqlName()).orElse("");
    return TableMapping.appliesTo(column)
        ? values
            + " "
            + column.mysqlType().orElseThrow().name()
            + (column.nullable() ? "" : " NOT NULL")
        : values;
  }

  public static String signatureOf(ViewDefinition view) {
    String definition = view.query() + view.columns() + view.settings().getOrDefault(SETTING, "");
    return UUID.nameUUIDFromBytes(definition.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Returns empty if a Spark application has created the view. */
  public static Optional<ViewConditions> of(ViewDefinition view) {
    return Optional.ofNullable(view.settings().get(SETTING))
        .map(Metadata::fromJson)
        .map(ViewConditions::decode);
  }

  private static ViewConditions decode(Metadata fields) {
    return new ViewConditions(
        Optional.of("collation").filter(fields::contains).map(fields::getString),
        fields.contains("inputs")
            ? Stream.of(fields.getMetadataArray("inputs")).map(Input::decode).toList()
            : List.of());
  }

  /** Returns the value of {@link #SETTING}. */
  public String encode() {
    MetadataBuilder fields = new MetadataBuilder();
    collation.ifPresent(name -> fields.putString("collation", name));
    // Spark parses every empty array as one of numbers.
    if (!inputs.isEmpty()) {
      fields.putMetadataArray(
          "inputs", inputs.stream().map(Input::encode).toArray(Metadata[]::new));
    }
    return fields.build().json();
  }
}
