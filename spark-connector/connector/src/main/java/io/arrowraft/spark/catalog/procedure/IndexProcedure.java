package io.arrowraft.spark.catalog.procedure;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.spark.planner.ddl.IndexedTable;
import io.arrowraft.spark.planner.ddl.KeyConstraint;
import io.arrowraft.spark.planner.ddl.TableProperties;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.catalog.index.TableIndex;
import org.apache.spark.sql.connector.catalog.procedures.BoundProcedure;
import org.apache.spark.sql.connector.catalog.procedures.ProcedureParameter;
import org.apache.spark.sql.connector.catalog.procedures.UnboundProcedure;
import org.apache.spark.sql.connector.read.LocalScan;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Stored procedures that create, drop and list indexes. Each returns the table's indexes after the
 * call.
 *
 * <pre>
 * CALL tikv.system.create_index('shop.people', 'by_place', 'land,city', is_unique =&gt; false)
 * CALL tikv.system.drop_index('shop.people', 'by_place')
 * CALL tikv.system.indexes('shop.people')
 * </pre>
 *
 * @param tables looks up a table by name
 */
record IndexProcedure(String name, Function<String, IndexedTable> tables)
    implements UnboundProcedure, BoundProcedure {
  private static final String CREATE = "create_index";
  private static final String DROP = "drop_index";
  private static final List<String> NAMES = List.of(CREATE, DROP, "indexes");

  public static List<UnboundProcedure> all(Function<String, IndexedTable> tables) {
    return NAMES.stream().<UnboundProcedure>map(name -> new IndexProcedure(name, tables)).toList();
  }

  @Override
  public String description() {
    return switch (name) {
      case CREATE -> "Creates an index online, without blocking reads or writes.";
      case DROP -> "Drops an index.";
      default -> "Lists the indexes of a table.";
    };
  }

  @Override
  public BoundProcedure bind(StructType arguments) {
    return this;
  }

  @Override
  public ProcedureParameter[] parameters() {
    ProcedureParameter[] all = {
      ProcedureParameter.in("table", DataTypes.StringType).comment("namespace.name").build(),
      ProcedureParameter.in("name", DataTypes.StringType).build(),
      ProcedureParameter.in("columns", DataTypes.StringType)
          .comment("Comma-separated column names")
          .build(),
      ProcedureParameter.in("is_unique", DataTypes.BooleanType).defaultValue("false").build()
    };
    return name.equals(CREATE) ? all : Arrays.copyOf(all, name.equals(DROP) ? 2 : 1);
  }

  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public Iterator<Scan> call(InternalRow arguments) {
    for (int i = 0; i < arguments.numFields(); i++) {
      if (arguments.isNullAt(i)) {
        throw TableProperties.invalid(
            "Argument '"
                + parameters()[i].name()
                + "' of procedure "
                + name
                + " must not be NULL.");
      }
    }
    String table = arguments.getString(0);
    if (name.equals(CREATE)) {
      tables
          .apply(table)
          .change(
              new SchemaChange.AddIndex(
                  arguments.getString(1),
                  arguments.getBoolean(3),
                  TableProperties.names(arguments.getString(2))));
    } else if (name.equals(DROP)) {
      tables.apply(table).change(new SchemaChange.DropIndex(arguments.getString(1)));
    }
    return List.<Scan>of(new Listing(List.of(tables.apply(table).listIndexes()))).iterator();
  }

  private record Listing(List<TableIndex> indexes) implements LocalScan {
    @Override
    public StructType readSchema() {
      return StructType.fromDDL("name STRING, columns STRING, is_unique BOOLEAN");
    }

    @Override
    public InternalRow[] rows() {
      return indexes.stream().map(Listing::row).toArray(InternalRow[]::new);
    }

    private static InternalRow row(TableIndex index) {
      return new GenericInternalRow(
          new Object[] {
            UTF8String.fromString(index.indexName()),
            UTF8String.fromString(String.join(",", KeyConstraint.names(index.columns()))),
            Boolean.valueOf(index.properties().getProperty(IndexedTable.UNIQUE))
          });
    }
  }
}
