package io.arrowraft.cli.manual;

import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.OptionType;
import io.arrowraft.spark.planner.options.TableProperty;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Generates the reference of the connector's options and table properties. */
class SparkOptionsReferenceTest {
  private static final String PAGE = "reference/spark-options.md";

  @ParameterizedTest
  @EnumSource
  void optionsAreUpToDate(ConnectorOption.Group group) throws IOException {
    List<List<String>> rows =
        Arrays.stream(ConnectorOption.values())
            .filter(option -> option.group() == group)
            .map(
                option ->
                    List.of(
                        "`" + option.key() + "`",
                        describe(option.type()),
                        option.defaultValue().map(value -> "`" + value + "`").orElse("not set"),
                        option.description()))
            .toList();
    Manual.assertGenerated(
        PAGE,
        group.name().toLowerCase(Locale.ROOT).replace('_', '-'),
        "Set on: "
            + places(group)
            + ".\n\n"
            + Manual.table(List.of("Option", "Type", "Default", "Description"), rows));
  }

  @Test
  void tablePropertiesAreUpToDate() throws IOException {
    List<List<String>> rows =
        Arrays.stream(TableProperty.values())
            .map(
                property ->
                    List.of(
                        "`" + property.displayName() + "`",
                        property.definesTable()
                            ? "`TBLPROPERTIES` or write option"
                            : property == TableProperty.COLUMNAR
                                    || property == TableProperty.MYSQL_COLLATION
                                ? "`TBLPROPERTIES`"
                                : "The connector",
                        property.description()))
            .toList();
    Manual.assertGenerated(
        PAGE, "table-properties", Manual.table(List.of("Property", "Set by", "Description"), rows));
  }

  private static String places(ConnectorOption.Group group) {
    return switch (group) {
      case CONNECTION ->
          "the catalog. With `format(\"tikv\")`, also the session, a read or a write";
      case SOURCE -> "a read or a write that uses `format(\"tikv\")`";
      case READ -> "the catalog, the session or a read";
      case TIME_TRAVEL -> "a read";
      case WRITE -> "the catalog, the session or a write";
      case SAFE_POINT -> "the catalog, the session, a read or a write";
      case CHANGE_FEED -> "a streaming read of a table or its changes";
    };
  }

  private static String describe(OptionType type) {
    if (type instanceof OptionType.Range range) {
      return range.max() == Long.MAX_VALUE
          ? "integer, at least " + range.min()
          : "integer, " + range.min() + " to " + range.max();
    }
    if (type instanceof OptionType.Choice choice) {
      return choice.values().stream().collect(Collectors.joining("`, `", "`", "`"));
    }
    return type instanceof OptionType.Flag ? "boolean" : "string";
  }
}
