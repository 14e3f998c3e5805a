package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.tree.ddl.CharacterSetClause;
import io.arrowraft.sql.parser.tree.ddl.CollateClause;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.DdlKeywords;
import io.arrowraft.sql.parser.tree.ddl.PartitionScheme;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.UnrecognizedClause;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.TableSchema;
import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The validated options of one statement about a database, a table or a view. */
public final class DeclaredOptions {
  /** The engines whose tables hold the rows that are written to them. */
  private static final Set<String> ENGINES =
      Set.of("INNODB MYISAM MEMORY HEAP CSV ARCHIVE ARIA ROCKSDB NDB NDBCLUSTER".split(" "));

  private static final Set<String> OTHER_ENGINES =
      Set.of("BLACKHOLE", "FEDERATED", "MERGE", "MRG_MYISAM");

  private static final BigInteger AUTO_INCREMENT_MAX = BigInteger.valueOf(999_999_999_999_999_999L);

  private final Map<String, Optional<String>> propertyChanges = new TreeMap<>();
  private final Optional<String> collation;
  private final Optional<Long> autoIncrement;

  /** Rejects unsupported options, and warns about ignored options. */
  public DeclaredOptions(List<SchemaOption> options, Consumer<String> warnings) {
    for (SchemaOption option : options) {
      requireSupported(option);
      warningFor(option).ifPresent(warnings);
      collectProperty(option);
    }
    this.collation =
        MySqlCollations.declared(
            DdlClause.last(options, CharacterSetClause.class).map(CharacterSetClause::name),
            DdlClause.last(options, CollateClause.class).map(CollateClause::name));
    this.autoIncrement =
        DdlClause.last(options, SchemaOption.AutoIncrement.class)
            .map(option -> Math.max(1, option.next().longValue()));
  }

  /** Returns the new value of each property, including the comment. An empty value removes it. */
  public Map<String, Optional<String>> propertyChanges() {
    return Collections.unmodifiableMap(propertyChanges);
  }

  /** Returns a copy of some properties, with the changes applied. */
  public Map<String, String> appliedTo(Map<String, String> properties) {
    Map<String, String> result = new TreeMap<>(properties);
    propertyChanges.forEach(
        (name, value) -> result.compute(name, (key, previous) -> value.orElse(null)));
    return result;
  }

  /**
   * Rejects reserved properties of a database or a view. A table's properties are checked with its
   * schema.
   */
  public void requireSupportedProperties() {
    propertyChanges.keySet().forEach(TableProperties::requireSupported);
  }

  /** Returns the collation that the options declare, directly or by a character set. */
  public Optional<String> collation() {
    return collation;
  }

  /** Returns the next value of the {@code AUTO_INCREMENT} column. */
  public Optional<Long> autoIncrement() {
    return autoIncrement;
  }

  /**
   * Returns the warning for an option that is ignored although it has a visible effect in MySQL.
   */
  public static Optional<String> warningFor(SchemaOption option) {
    if (option instanceof PartitionScheme) {
      return Optional.of("PARTITION BY is ignored: a table is split into regions automatically.");
    } else if (option instanceof CharacterSetClause characterSet
        && !characterSet.name().matches("(?i)utf8.*|binary")) {
      return Optional.of(
          "Character set %s is ignored: all strings are stored as utf8mb4."
              .formatted(characterSet.name()));
    }
    return Optional.empty();
  }

  private static void requireSupported(SchemaOption option) {
    if (option instanceof UnrecognizedClause unrecognized) {
      throw unrecognized.syntaxError();
    } else if (option instanceof SchemaOption.Feature feature) {
      throw UnsupportedDdl.feature("The option " + DdlKeywords.of(feature));
    } else if (option instanceof SchemaOption.Encryption encryption && encryption.enabled()) {
      throw UnsupportedDdl.feature("ENCRYPTION");
    } else if (option instanceof SchemaOption.AutoIncrement counter
        && counter.next().compareTo(AUTO_INCREMENT_MAX) > 0) {
      throw UnsupportedDdl.feature("An AUTO_INCREMENT value of more than 18 digits");
    } else if (option instanceof PartitionScheme scheme && restrictsRows(scheme)) {
      throw UnsupportedDdl.feature("PARTITION BY " + scheme.method());
    } else if (option instanceof SchemaOption.Engine engine) {
      requireSupportedEngine(engine.name());
    }
  }

  /** MySQL rejects a row that is in no range or list, so such a scheme cannot be ignored. */
  private static boolean restrictsRows(PartitionScheme scheme) {
    return scheme.method() == PartitionScheme.Method.RANGE
        || scheme.method() == PartitionScheme.Method.LIST;
  }

  private static void requireSupportedEngine(String name) {
    String engine = name.toUpperCase(Locale.ROOT);
    if (OTHER_ENGINES.contains(engine)) {
      throw UnsupportedDdl.feature("The storage engine " + name);
    } else if (!ENGINES.contains(engine)) {
      throw SqlError.UNKNOWN_ENGINE.exception("Unknown storage engine '%s'", name);
    }
  }

  private void collectProperty(SchemaOption option) {
    if (option instanceof CommentClause comment) {
      propertyChanges.put(TableSchema.COMMENT, Optional.of(comment.text()));
    } else if (option instanceof SchemaOption.SetProperty property) {
      propertyChanges.put(property.name(), Optional.of(property.value()));
    } else if (option instanceof SchemaOption.UnsetProperty property) {
      propertyChanges.put(property.name(), Optional.empty());
    } else if (option instanceof SchemaOption.PartitionedBy clause) {
      setPartitioning(new Partitioning(Partitioning.Kind.PARTITIONED, clause.columns()));
    } else if (option instanceof SchemaOption.ClusterBy clause) {
      setPartitioning(new Partitioning(Partitioning.Kind.CLUSTERED, clause.columns()));
    }
  }

  private void setPartitioning(Partitioning partitioning) {
    propertyChanges.put(partitioning.kind().property(), Optional.of(partitioning.value()));
  }
}
