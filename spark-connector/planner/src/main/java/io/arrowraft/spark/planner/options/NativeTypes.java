package io.arrowraft.spark.planner.options;

import io.arrowraft.spark.planner.error.TikvException;
import java.io.Serializable;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The MySQL types that Spark sees as they are stored, instead of as its JDBC source would show
 * them. They determine a table's schema, so they are fixed when a catalog loads the table.
 */
public record NativeTypes(Set<Type> types) implements Serializable {
  private static final long serialVersionUID = 1L;

  public static final NativeTypes NONE = new NativeTypes(Set.of());
  public static final NativeTypes ALL = new NativeTypes(EnumSet.allOf(Type.class));

  /** Marks the name of a catalog that differs from another only in its native types. */
  public static final String CATALOG_INFIX = "__native_";

  /** The words of {@link ConnectorOption#NATIVE_TYPES}. */
  public enum Type {
    TINYINT,
    JSON,
    DATETIME,
    TIME,
    YEAR,
    ZERO_DATE;

    /** Returns the word that selects this type in the option. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public NativeTypes {
    types = Set.copyOf(types);
  }

  /** Returns whether the options choose the native types. */
  public static boolean isSet(CaseInsensitiveStringMap options) {
    return ConnectorOption.NATIVE_TYPES.isSet(options)
        || ConnectorOption.PREFER_TIMESTAMP_NTZ.isSet(options);
  }

  /**
   * Parses the options.
   *
   * @throws IllegalArgumentException if they name an unknown type
   */
  public static NativeTypes of(CaseInsensitiveStringMap options) {
    Set<Type> types = EnumSet.noneOf(Type.class);
    for (String word : ConnectorOption.NATIVE_TYPES.text(options).split(",", -1)) {
      types.addAll(named(word.strip().toLowerCase(Locale.ROOT)));
    }
    if (ConnectorOption.PREFER_TIMESTAMP_NTZ.flag(options)) {
      types.add(Type.DATETIME);
    }
    return new NativeTypes(types);
  }

  private static Set<Type> named(String word) {
    return switch (word) {
      case "", "none" -> NONE.types;
      case "all" -> ALL.types;
      default ->
          Set.of(
              Arrays.stream(Type.values())
                  .filter(type -> type.word().equals(word))
                  .findFirst()
                  .orElseThrow(() -> unknown(word)));
    };
  }

  private static RuntimeException unknown(String word) {
    return TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "Option '%s' contains the unknown type '%s'. Use 'all', 'none' or some of '%s'."
            .formatted(ConnectorOption.NATIVE_TYPES, word, ALL));
  }

  /** Returns the choice of a catalog or, if it makes none, that of the current session. */
  public static NativeTypes ofCatalog(CaseInsensitiveStringMap catalogOptions) {
    return of(isSet(catalogOptions) ? catalogOptions : TikvReadOptions.ofCurrentSession());
  }

  public boolean contains(Type type) {
    return types.contains(type);
  }

  /** Returns the options that select exactly these types. */
  public CaseInsensitiveStringMap asOptions() {
    return new CaseInsensitiveStringMap(
        Map.of(
            ConnectorOption.NATIVE_TYPES.key(),
            toString(),
            ConnectorOption.PREFER_TIMESTAMP_NTZ.key(),
            "false"));
  }

  /** Returns the options with their choice of types replaced by this one. */
  public CaseInsensitiveStringMap fixedIn(CaseInsensitiveStringMap options) {
    return TikvReadOptions.merged(options, asOptions());
  }

  /**
   * Rejects the options of a read or a write if they choose other types than the loaded table has.
   */
  public void requireSameIn(CaseInsensitiveStringMap relationOptions) {
    if (isSet(relationOptions) && !equals(of(relationOptions))) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Cannot use the native types '%s' here, because Spark has already loaded the table with '%s'. Pass the option to format(\"tikv\").load(...), or set '%s%s' in the session."
              .formatted(
                  of(relationOptions),
                  this,
                  TikvReadOptions.SESSION_PREFIX,
                  ConnectorOption.NATIVE_TYPES));
    }
  }

  /** Returns the value of the option. */
  @Override
  public String toString() {
    return types.isEmpty()
        ? "none"
        : types.stream().sorted().map(Type::word).collect(Collectors.joining(","));
  }
}
