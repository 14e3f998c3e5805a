package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One version of a table's schema.
 *
 * @param tableId unique in the cluster and never reused; part of every key
 * @param schemaVersion incremented with each change to this table's schema
 * @param columns the visible columns in order, excluding columns that are being added or dropped
 * @param indexes all indexes that writers must maintain, according to their states
 * @param autoId how primary keys are generated for rows that omit them
 * @param evolution the IDs used so far and the schema changes in progress
 * @param properties named metadata set by users and applications, which this package does not
 *     interpret, except for those of {@link Partitioning}. {@link #COMMENT} holds the table's
 *     description
 * @param constraints the CHECK constraints and foreign keys, including one that is being added
 */
public record TableSchema(
    long tableId,
    TableName tableName,
    long schemaVersion,
    List<Column> columns,
    PrimaryKey primaryKey,
    List<IndexSchema> indexes,
    SchemaState state,
    AutoId autoId,
    SchemaEvolutionState evolution,
    Map<String, String> properties,
    List<TableConstraint> constraints) {

  static final int COLUMNS_MAX = 4096;

  /** The property that holds the table's human-readable description. */
  public static final String COMMENT = "comment";

  /**
   * The property that marks a replica of a MySQL table. Its value is the table's id, so that a
   * table which inherits the property is not a replica.
   */
  public static final String REPLICA = "replica-table-id";

  public TableSchema {
    if (tableId < 1) {
      throw new SchemaException("A table ID must be at least 1, but is " + tableId + ".");
    }
    Objects.requireNonNull(tableName, "tableName");
    if (schemaVersion < 1) {
      throw new SchemaException(
          "A schema version must be at least 1, but is " + schemaVersion + ".");
    }
    columns = List.copyOf(columns);
    indexes = List.copyOf(indexes);
    Objects.requireNonNull(state, "state");
    if (columns.isEmpty() || columns.size() > COLUMNS_MAX) {
      throw new SchemaException(
          "Table "
              + tableName
              + " must have 1 to "
              + COLUMNS_MAX
              + " columns, but has "
              + columns.size()
              + ".");
    }
    Objects.requireNonNull(autoId, "autoId");
    SchemaChecks checks = new SchemaChecks(tableName, columns);
    checks.columns(evolution);
    checks.primaryKey(primaryKey);
    List<Column> written = written(columns, evolution);
    checks.indexes(indexes, written);
    checks.autoId(primaryKey, autoId);
    properties = Collections.unmodifiableMap(new TreeMap<>(properties));
    checks.properties(properties);
    Partitioning.of(properties).ifPresent(checks::partitioning);
    constraints = List.copyOf(constraints);
    new SchemaExpressions(tableName, written).check(constraints, indexes);
  }

  /** Creates a schema with no changes in progress, no generated keys and no properties. */
  public TableSchema(
      long tableId,
      TableName tableName,
      long schemaVersion,
      List<Column> columns,
      PrimaryKey primaryKey,
      List<IndexSchema> indexes,
      SchemaState state) {
    this(
        tableId,
        tableName,
        schemaVersion,
        columns,
        primaryKey,
        indexes,
        state,
        AutoId.NONE,
        SchemaEvolutionState.none(columns, indexes),
        Map.of(),
        List.of());
  }

  /** Returns whether only the process that replicates this table may change it. */
  public boolean isReplica() {
    String marked = properties.get(REPLICA);
    return marked != null && marked.equals(Long.toString(tableId));
  }

  public String namespace() {
    return tableName.namespace();
  }

  public String name() {
    return tableName.name();
  }

  /** Returns the column with this name, ignoring case. */
  public Optional<Column> column(String name) {
    for (Column column : columns) {
      if (column.name().equalsIgnoreCase(name)) {
        return Optional.of(column);
      }
    }
    return Optional.empty();
  }

  public Optional<Column> columnById(long id) {
    for (Column column : columns) {
      if (column.id() == id) {
        return Optional.of(column);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the position in {@link #columns()} of the column with this ID, or -1 if there is none.
   */
  public int indexOf(long columnId) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).id() == columnId) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the index with this name, ignoring case, regardless of its state. */
  public Optional<IndexSchema> index(String name) {
    return indexes.stream().filter(index -> index.name().equalsIgnoreCase(name)).findFirst();
  }

  /** Returns the index with this ID, regardless of its state. */
  public Optional<IndexSchema> indexById(long id) {
    return indexes.stream().filter(index -> index.id() == id).findFirst();
  }

  /** Returns the foreign keys that writers enforce, including those that are being added. */
  public List<TableConstraint.ForeignKey> enforcedKeys() {
    List<TableConstraint.ForeignKey> keys = new ArrayList<>(0);
    for (TableConstraint constraint : constraints) {
      if (constraint instanceof TableConstraint.ForeignKey key && key.isEnforced()) {
        keys.add(key);
      }
    }
    return keys;
  }

  /** Returns the constraints except for those whose existing rows are still being validated. */
  public List<TableConstraint> publicConstraints() {
    return constraints.stream().filter(TableConstraint::isPublic).toList();
  }

  /**
   * Returns the identity of a column, whether it is declared by {@link #autoId} or by the column.
   * Auto-random keys are reported as an identity that starts at 1.
   */
  public Optional<ColumnGenerator.Identity> identityOf(Column column) {
    if (column.generator().orElse(null) instanceof ColumnGenerator.Identity identity) {
      return Optional.of(identity);
    }
    return !(autoId instanceof AutoId.None) && sourceOf(column) instanceof ColumnSource.Handle
        ? Optional.of(new ColumnGenerator.Identity(1, 1, autoId.isAlways()))
        : Optional.empty();
  }

  /**
   * Returns the schema that writers use. It appends the columns that are hidden from readers but
   * that writers must preserve or fill with their default.
   */
  public TableSchema asWritten() {
    List<Column> written = written(columns, evolution);
    return written.size() == columns.size()
        ? this
        : new TableSchema(
            tableId,
            tableName,
            schemaVersion,
            written,
            primaryKey,
            indexes,
            state,
            autoId,
            evolution.withColumns(List.of()),
            properties,
            constraints);
  }

  private static List<Column> written(List<Column> visible, SchemaEvolutionState evolution) {
    List<Column> written = new ArrayList<>(visible);
    for (ChangingColumn changing : evolution.columns()) {
      if (changing.state().adds()) {
        written.add(changing.column().withGenerator(Optional.empty()));
      }
    }
    return written;
  }

  /**
   * Returns the column definition against which new values are validated. While a column is being
   * widened, this is its previous definition.
   */
  public Column columnForWrites(Column column) {
    return evolution.columnForWrites(column);
  }

  /** Returns the primary key columns in key order, or an empty list for a hidden row ID. */
  public List<Column> primaryKeyColumns() {
    List<Column> result = new ArrayList<>();
    if (primaryKey instanceof PrimaryKey.IntegerHandle handle) {
      result.add(require(handle.columnId()));
    } else if (primaryKey instanceof PrimaryKey.CommonHandle handle) {
      for (long id : handle.columnIds()) {
        result.add(require(id));
      }
    }
    return List.copyOf(result);
  }

  /**
   * Returns the columns by which rows are ordered: the primary key, or else the columns that
   * precede the hidden row ID.
   */
  public List<Column> keyColumns() {
    return primaryKey instanceof PrimaryKey.HiddenRowId hidden
        ? hidden.leadingColumnIds().stream().map(this::require).toList()
        : primaryKeyColumns();
  }

  private Column require(long columnId) {
    return SchemaChecks.require(tableName, "primary key", columns, columnId);
  }

  /** Returns where a column's value is stored in a row. */
  public ColumnSource sourceOf(Column column) {
    if (primaryKey instanceof PrimaryKey.IntegerHandle handle) {
      return handle.columnId() == column.id() ? new ColumnSource.Handle() : ColumnSource.VALUE;
    }
    if (primaryKey instanceof PrimaryKey.CommonHandle handle
        && column.type().kind() != DataType.Kind.STRING) {
      int position = handle.columnIds().indexOf(column.id());
      return position >= 0 ? new ColumnSource.HandlePart(position) : ColumnSource.VALUE;
    }
    return ColumnSource.VALUE;
  }

  public static Builder builder(long tableId, TableName name) {
    return new Builder(tableId, name);
  }

  /**
   * Builds a schema. Column IDs are assigned in order, and {@link #build()} validates the complete
   * schema.
   */
  public static final class Builder {
    private final long tableId;
    private final TableName name;
    private final List<Column> columns = new ArrayList<>();
    private final List<IndexSchema> indexes = new ArrayList<>();
    private final List<TableConstraint> constraints = new ArrayList<>();
    private List<String> primaryKey = List.of();
    private long schemaVersion = 1;
    private SchemaState state = SchemaState.PUBLIC;
    private AutoId autoId = AutoId.NONE;
    private Map<String, String> properties = Map.of();

    private Builder(long tableId, TableName name) {
      this.tableId = tableId;
      this.name = name;
    }

    /** Adds a column, whose ID is ignored. */
    public Builder column(Column column) {
      columns.add(column.withId(columns.size() + 1L));
      return this;
    }

    /** Adds a nullable column. */
    public Builder column(String columnName, DataType type) {
      return add(columnName, type, true, Optional.empty());
    }

    /** Adds a non-nullable column. */
    public Builder required(String columnName, DataType type) {
      return add(columnName, type, false, Optional.empty());
    }

    /**
     * Adds a column with a default value, which also applies to stored rows that lack the column.
     */
    public Builder column(String columnName, DataType type, boolean nullable, Object defaultValue) {
      return add(columnName, type, nullable, Optional.ofNullable(defaultValue));
    }

    private Builder add(
        String columnName, DataType type, boolean nullable, Optional<Object> defaultValue) {
      columns.add(new Column(columns.size() + 1L, columnName, type, nullable, defaultValue));
      return this;
    }

    /**
     * Sets the primary key columns. A single signed integer column becomes an integer handle, and
     * any other key a composite handle. Without a primary key, rows get a hidden row ID.
     */
    public Builder primaryKey(String... columnNames) {
      primaryKey = List.of(columnNames);
      return this;
    }

    /** Sets the comment of the most recently added column. */
    public Builder comment(String text) {
      int last = columns.size() - 1;
      columns.set(last, columns.get(last).withComment(Optional.of(text)));
      return this;
    }

    /** Sets how the values of the most recently added column are produced. */
    public Builder generator(ColumnGenerator generator) {
      int last = columns.size() - 1;
      columns.set(last, columns.get(last).withGenerator(Optional.of(generator)));
      return this;
    }

    /** Adds a constraint that refers to columns by name. */
    public Builder constraint(TableConstraint constraint) {
      constraints.add(constraint);
      return this;
    }

    /** Adds a public index. See {@link IndexSchema#of} for the form of its columns. */
    public Builder index(String indexName, boolean unique, String... columnNames) {
      indexes.add(
          IndexSchema.of(
              indexes.size() + 1L,
              indexName,
              unique,
              List.of(columnNames),
              columns,
              part -> idsOf("index " + indexName, List.of(part)).get(0)));
      return this;
    }

    /** Sets how primary keys are generated for rows that omit them. */
    public Builder autoId(AutoId newAutoId) {
      autoId = newAutoId;
      return this;
    }

    public Builder properties(Map<String, String> newProperties) {
      properties = newProperties;
      return this;
    }

    public Builder schemaVersion(long version) {
      schemaVersion = version;
      return this;
    }

    public Builder state(SchemaState newState) {
      state = newState;
      return this;
    }

    public TableSchema build() {
      Partitioning.of(properties)
          .filter(clause -> !primaryKey.isEmpty() && !clause.isPrefixOf(primaryKey))
          .ifPresent(this::indexUnlessPresent);
      SchemaExpressions expressions = new SchemaExpressions(name, columns);
      return new TableSchema(
          tableId,
          name,
          schemaVersion,
          columns.stream().map(expressions::bind).toList(),
          buildPrimaryKey(),
          indexes,
          state,
          autoId,
          SchemaEvolutionState.none(columns, indexes),
          properties,
          constraints.stream().map(expressions::bind).toList());
    }

    private void indexUnlessPresent(Partitioning clause) {
      List<Long> ids = idsOf(clause.kind().clause(), clause.columns());
      if (indexes.stream()
          .noneMatch(
              index ->
                  index.isSearchable()
                      && Collections.indexOfSubList(index.columnIds(), ids) == 0)) {
        index(clause.kind().index(), false, clause.columns().toArray(String[]::new));
      }
    }

    private PrimaryKey buildPrimaryKey() {
      if (primaryKey.isEmpty()) {
        return new PrimaryKey.HiddenRowId(
            Partitioning.of(properties)
                .map(clause -> idsOf(clause.kind().clause(), clause.columns()))
                .orElse(List.of()));
      }
      List<Long> ids = idsOf("primary key", primaryKey);
      if (ids.size() == 1) {
        Column only = SchemaChecks.require(name, "primary key", columns, ids.get(0));
        // Integer handles are signed, so an unsigned key is encoded as a composite handle.
        if (only.type().isInteger() && !only.isUnsigned()) {
          return new PrimaryKey.IntegerHandle(only.id());
        }
      }
      return new PrimaryKey.CommonHandle(ids);
    }

    private List<Long> idsOf(String what, List<String> columnNames) {
      List<Long> ids = new ArrayList<>();
      for (String columnName : columnNames) {
        if (columns.stream().noneMatch(column -> column.name().equalsIgnoreCase(columnName))) {
          new SchemaChecks(name, columns).rejectFieldPath(columnName);
        }
        ids.add(
            columns.stream()
                .filter(column -> column.name().equalsIgnoreCase(columnName))
                .findFirst()
                .orElseThrow(
                    () ->
                        new SchemaException(
                            "Table "
                                + name
                                + ": "
                                + what
                                + " refers to unknown column "
                                + columnName
                                + "."))
                .id());
      }
      return ids;
    }
  }

  /** Returns whether another schema is the same version of the same table. */
  public boolean isSameVersion(TableSchema other) {
    return tableId == other.tableId && schemaVersion == other.schemaVersion;
  }
}
