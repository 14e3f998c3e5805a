package io.arrowraft.client.data;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.ChangeRetention;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnarPolicy;
import io.arrowraft.table.DataType;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.OnUpdate;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Describes a table to create.
 *
 * @param primaryKey names of the primary key columns, in key order; if empty, rows get a hidden id
 * @param autoId how primary keys are generated for rows that omit them
 * @param properties see {@link TableSchema#properties}
 * @param constraints the CHECK constraints and foreign keys
 */
public record TableDefinition(
    TableName name,
    List<ColumnDefinition> columns,
    List<String> primaryKey,
    List<IndexDefinition> indexes,
    AutoId autoId,
    Map<String, String> properties,
    List<TableConstraint> constraints) {
  /**
   * Describes a column for creating or altering a table.
   *
   * @param defaultValue value for rows that omit the column; empty means NULL
   * @param comment optional description of the column
   * @param generator how writers produce the values, if not from a constant default
   * @param onUpdate present if updates set the column to the current time
   * @param mysqlType the type that the SQL server shows, if it is not the closest to {@code type}
   */
  public record ColumnDefinition(
      String name,
      DataType type,
      boolean nullable,
      Optional<Object> defaultValue,
      Optional<String> comment,
      Optional<ColumnGenerator> generator,
      Optional<OnUpdate> onUpdate,
      Optional<MySqlType> mysqlType) {
    /** Creates a column definition without {@code ON UPDATE} or a MySQL type. */
    public ColumnDefinition(
        String name,
        DataType type,
        boolean nullable,
        Optional<Object> defaultValue,
        Optional<String> comment,
        Optional<ColumnGenerator> generator) {
      this(
          name,
          type,
          nullable,
          defaultValue,
          comment,
          generator,
          Optional.empty(),
          Optional.empty());
    }

    /** Creates a column definition without a comment. */
    public ColumnDefinition(
        String name, DataType type, boolean nullable, Optional<Object> defaultValue) {
      this(name, type, nullable, defaultValue, Optional.empty(), Optional.empty());
    }

    /** Creates a column definition without a default value or a comment. */
    public ColumnDefinition(String name, DataType type, boolean nullable) {
      this(name, type, nullable, Optional.empty());
    }

    /** Converts this definition to a column with the given id. */
    public Column toColumn(long id) {
      return new Column(
          id,
          name,
          type,
          nullable,
          defaultValue,
          defaultValue,
          comment,
          generator,
          onUpdate,
          mysqlType);
    }

    /** Returns the definition of a column whose generator refers to columns by name. */
    public static ColumnDefinition of(Column column) {
      return new ColumnDefinition(
          column.name(),
          column.declared(),
          column.nullable(),
          column.defaultValue(),
          column.comment(),
          column.generator(),
          column.onUpdate(),
          column.mysqlType());
    }

    /** Returns a copy with another type. */
    public ColumnDefinition withType(DataType newType) {
      return new ColumnDefinition(
          name, newType, nullable, defaultValue, comment, generator, onUpdate, mysqlType);
    }

    /** Returns a copy that is NOT NULL. */
    public ColumnDefinition required() {
      return new ColumnDefinition(
          name, type, false, defaultValue, comment, generator, onUpdate, mysqlType);
    }
  }

  /** Describes an index for creating or altering a table. */
  public record IndexDefinition(String name, boolean unique, List<String> columns) {
    /** Validates the components. */
    public IndexDefinition {
      columns = List.copyOf(columns);
    }
  }

  /** Validates the components. */
  public TableDefinition {
    columns = List.copyOf(columns);
    primaryKey = List.copyOf(primaryKey);
    indexes = List.copyOf(indexes);
    constraints = List.copyOf(constraints);
    Objects.requireNonNull(autoId, "autoId");
    properties = Collections.unmodifiableMap(new TreeMap<>(properties));
  }

  /** Creates a table definition without properties or constraints. */
  public TableDefinition(
      TableName name,
      List<ColumnDefinition> columns,
      List<String> primaryKey,
      List<IndexDefinition> indexes,
      AutoId autoId) {
    this(name, columns, primaryKey, indexes, autoId, Map.of(), List.of());
  }

  /**
   * Returns a builder for a table definition.
   *
   * @param name table name in the form {@code namespace.table}
   */
  public static Builder named(String name) {
    try {
      return new Builder(TableName.parse(name));
    } catch (SchemaException malformed) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT, messageOf(malformed), malformed);
    }
  }

  /**
   * Converts this definition to a schema with the given table id. Rejects an inconsistent
   * definition.
   */
  public TableSchema toSchema(long tableId) {
    try {
      TableSchema.Builder builder = TableSchema.builder(tableId, name);
      for (ColumnDefinition column : columns) {
        builder.column((isGeneratedKey(column) ? column.required() : column).toColumn(1));
      }
      constraints.forEach(builder::constraint);
      for (IndexDefinition index : indexes) {
        builder.index(index.name(), index.unique(), index.columns().toArray(String[]::new));
      }
      return builder
          .primaryKey(primaryKey.toArray(String[]::new))
          .autoId(autoId)
          .properties(properties)
          .build();
    } catch (SchemaException | ValueException invalid) {
      throw new InvalidRequestException(ErrorCode.INVALID_SCHEMA, messageOf(invalid), invalid);
    }
  }

  private boolean isGeneratedKey(ColumnDefinition column) {
    return column.generator().orElse(null) instanceof ColumnGenerator.Computed
        && primaryKey.stream().anyMatch(column.name()::equalsIgnoreCase);
  }

  /** Builds a table definition. */
  public static final class Builder {
    private final TableName name;
    private final List<ColumnDefinition> columns = new ArrayList<>();
    private final List<IndexDefinition> indexes = new ArrayList<>();
    private final List<TableConstraint> constraints = new ArrayList<>();
    private List<String> primaryKey = List.of();
    private AutoId autoId = AutoId.NONE;
    private Map<String, String> properties = Map.of();
    private List<String> clusterColumns = List.of();

    private Builder(TableName name) {
      this.name = name;
    }

    /** Adds a nullable column. */
    public Builder column(String columnName, DataType type) {
      columns.add(new ColumnDefinition(columnName, type, true));
      return this;
    }

    /** Adds a NOT NULL column. */
    public Builder required(String columnName, DataType type) {
      columns.add(new ColumnDefinition(columnName, type, false));
      return this;
    }

    /**
     * Adds a nullable column with a default: a constant, or a {@link RowExpression} such as {@link
     * RowExpression#currentTimestamp}.
     */
    public Builder column(String columnName, DataType type, Object defaultValue) {
      return withDefault(columnName, type, true, defaultValue);
    }

    /** Adds a NOT NULL column with a default: a constant or a {@link RowExpression}. */
    public Builder required(String columnName, DataType type, Object defaultValue) {
      return withDefault(columnName, type, false, defaultValue);
    }

    private Builder withDefault(String columnName, DataType type, boolean nullable, Object value) {
      if (value instanceof RowExpression expression) {
        return withGenerator(columnName, type, nullable, new ColumnGenerator.Default(expression));
      }
      columns.add(new ColumnDefinition(columnName, type, nullable, Optional.of(value)));
      return this;
    }

    /**
     * Adds a generated column, which is computed whenever its row is written. It can be indexed. It
     * is nullable unless it is part of the primary key.
     */
    public Builder generated(String columnName, DataType type, RowExpression expression) {
      return withGenerator(columnName, type, true, new ColumnGenerator.Computed(expression));
    }

    /**
     * Adds a NOT NULL integer column whose value is generated for rows that omit it. The values are
     * distinct members of the sequence {@code start}, {@code start + step}, and so on, with gaps.
     */
    public Builder identity(String columnName, DataType type, long start, long step) {
      return withGenerator(
          columnName, type, false, new ColumnGenerator.Identity(start, step, false));
    }

    private Builder withGenerator(
        String columnName, DataType type, boolean nullable, ColumnGenerator generator) {
      columns.add(
          new ColumnDefinition(
              columnName,
              type,
              nullable,
              Optional.empty(),
              Optional.empty(),
              Optional.of(generator)));
      return this;
    }

    /**
     * Adds a NOT NULL timestamp column that holds the time of the row's insertion or last change,
     * like {@code DEFAULT CURRENT_TIMESTAMP(6) ON UPDATE CURRENT_TIMESTAMP(6)}.
     */
    public Builder updateTime(String columnName) {
      Column column =
          Column.of(1, columnName, DataType.TIMESTAMP, false)
              .withGenerator(
                  Optional.of(new ColumnGenerator.Default(RowExpression.currentTimestamp())))
              .withOnUpdate(Optional.of(new OnUpdate(6, ZoneOffset.UTC)));
      columns.add(ColumnDefinition.of(column));
      return this;
    }

    /** Adds a CHECK constraint. Writers reject each row for which the condition is false. */
    public Builder check(String constraintName, RowExpression condition) {
      return constraint(TableConstraint.check(constraintName, condition));
    }

    /** Adds any constraint, such as a {@link TableConstraint#foreignKey}. */
    public Builder constraint(TableConstraint constraint) {
      constraints.add(constraint);
      return this;
    }

    /** Adds an index. */
    public Builder index(String indexName, String... columnNames) {
      indexes.add(new IndexDefinition(indexName, false, List.of(columnNames)));
      return this;
    }

    /**
     * Adds a unique index. Entries that contain NULL are exempt from the uniqueness check. A name
     * such as {@code email(20)} makes only that many leading characters or bytes unique, and the
     * index cannot be searched.
     */
    public Builder uniqueIndex(String indexName, String... columnNames) {
      indexes.add(new IndexDefinition(indexName, true, List.of(columnNames)));
      return this;
    }

    /** Generates sequential values for the integer primary key of rows that omit it. */
    public Builder autoIncrement() {
      autoId = AutoId.INCREMENT;
      return this;
    }

    /**
     * Generates values for the BIGINT primary key of rows that omit it, spread across the table's
     * key range.
     */
    public Builder autoRandom() {
      autoId = new AutoId.Random(AutoId.Random.SHARD_BITS_DEFAULT);
      return this;
    }

    /** Sets the table properties. See {@link TableSchema#properties}. */
    public Builder properties(Map<String, String> newProperties) {
      properties = newProperties;
      return this;
    }

    /** Sets the primary key columns, which must be NOT NULL. */
    public Builder primaryKey(String... columnNames) {
      primaryKey = List.of(columnNames);
      return this;
    }

    /**
     * Speeds up scans that filter on these columns, like {@code CLUSTER BY} in SQL. Without a
     * primary key, rows are stored in the order of the columns, which may contain duplicates and
     * NULLs. With a primary key, the columns get an index named {@code clustering}, unless the key
     * or another index starts with them.
     */
    public Builder clusterBy(String... columnNames) {
      clusterColumns = List.of(columnNames);
      return this;
    }

    /**
     * Returns the definition. Except for the properties {@code columnar} and {@code
     * changes.retention}, it is validated when the table is created.
     */
    public TableDefinition build() {
      Map<String, String> all = new TreeMap<>(properties);
      ChangeRetention.check(all);
      ColumnarPolicy.check(
          all.getOrDefault(ColumnarPolicy.PROPERTY, "auto"),
          columns.stream().map(ColumnDefinition::name).toList());
      if (!clusterColumns.isEmpty()) {
        all.put(Partitioning.Kind.CLUSTERED.property(), String.join(",", clusterColumns));
      }
      return new TableDefinition(name, columns, primaryKey, indexes, autoId, all, constraints);
    }
  }

  private static String messageOf(RuntimeException failure) {
    return Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
  }
}
