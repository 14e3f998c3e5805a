package io.arrowraft.sql.command.show;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.ddl.ViewSchema;
import io.arrowraft.spark.planner.table.SparkIdentifiers;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.workarounds.SparkCreateStatement;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.catalog.metadata.ColumnDescription;
import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.catalog.metadata.MySqlCreateTable;
import io.arrowraft.sql.catalog.metadata.PortableTable;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.metadata.SystemRelation;
import io.arrowraft.sql.catalog.metadata.SystemTables;
import io.arrowraft.sql.catalog.metadata.TextResults;
import io.arrowraft.sql.catalog.metadata.ViewText;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.Keywords;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.NameReference;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.analysis.NoSuchViewException;
import org.apache.spark.sql.catalyst.plans.logical.ShowCreateTable;
import org.apache.spark.sql.connector.catalog.CatalogV2Util;
import org.apache.spark.sql.execution.datasources.v2.ShowCreateV2ViewExec;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import scala.jdk.javaapi.OptionConverters;

/** The results of the statements that show the definition of one namespace, table or view. */
final class DefinitionReports {
  private final StatementContext context;
  private final CatalogReader catalog;

  DefinitionReports(StatementContext context) {
    this.context = context;
    this.catalog = new CatalogReader(context);
  }

  /** Returns the stored name of a namespace that the user can see, by default the current one. */
  String visibleNamespace(Optional<String> given) {
    String written = given.orElseGet(catalog::currentNamespace);
    if (InformationSchema.isNamed(written)) {
      return InformationSchema.NAME;
    }
    Optional<String> stored = catalog.namespace(written);
    if (!user().canSee(stored.orElse(written), null)) {
      user().require(Privilege.SELECT, stored.orElse(written), null);
    }
    return stored.orElseThrow(
        () -> SqlError.UNKNOWN_DATABASE.exception("Unknown database '%s'", written));
  }

  /** Returns the stored name of a table or view that the user can see. */
  TableName visibleRelation(List<String> parts) {
    TableName name;
    try {
      name = catalog.resolve(parts);
    } catch (SqlException invalid) {
      // pandas tests whether a query is the name of a table by describing it.
      throw invalid.getCause() instanceof SchemaException
          ? unknown(String.join(".", parts))
          : invalid;
    }
    if (InformationSchema.isNamed(name.namespace())) {
      return new TableName(
          InformationSchema.NAME,
          SystemTables.find(name.namespace(), name.name()).orElseThrow(() -> unknown(name)).name());
    }
    if (!user().canSee(name.namespace(), name.name())) {
      user().require(Privilege.SELECT, name.namespace(), name.name());
    }
    if (catalog.table(name).isEmpty() && catalog.view(name).isEmpty()) {
      throw unknown(name);
    }
    return name;
  }

  private static SqlException unknown(Object name) {
    return SqlError.UNKNOWN_TABLE.exception("Table '%s' doesn't exist", name);
  }

  QueryResult showCreate(List<String> parts, boolean requiresView, Dialect dialect) {
    TableName name = visibleRelation(parts);
    Optional<ViewDefinition> view = catalog.view(name);
    if (requiresView && view.isEmpty()) {
      throw SqlError.WRONG_OBJECT.exception("'%s' is not a view. Use SHOW CREATE TABLE.", name);
    }
    if (dialect == Dialect.SPARK) {
      String text =
          view.isPresent()
              ? sparkView(name)
              : SparkCreateStatement.of(
                  SessionlessSpark.resolved(context, catalog.existingTable(name)));
      return TextResults.of(List.of("createtab_stmt"), List.of(List.of(text)));
    }
    if (view.isPresent()) {
      String text =
          "CREATE ALGORITHM=UNDEFINED SQL SECURITY INVOKER VIEW %s (%s) %s"
              .formatted(
                  SqlQuoting.identifier(name.name()),
                  SqlQuoting.identifiers(List.of(ViewSchema.of(view.get()).fieldNames())),
                  ViewText.mysql(view.get())
                      .map(sql -> "AS " + sql)
                      .orElse("LANGUAGE SPARK AS " + view.get().query()));
      return TextResults.of(
          List.of("View", "Create View", "character_set_client", "collation_connection"),
          List.of(
              List.of(
                  name.name(),
                  requoted(text),
                  ColumnDescription.CHARACTER_SET,
                  ViewText.mysql(view.get()).isPresent()
                      ? MySqlCollations.DEFAULT
                      : MySqlCollations.BINARY)));
    }
    TableSchema table = catalog.existingTable(name);
    for (String omitted : MySqlCreateTable.omissions(table)) {
      context
          .session()
          .warn(
              SqlError.UNSUPPORTED,
              "MySQL's syntax cannot express "
                  + omitted
                  + ". Run the statement in Spark's dialect to see it.");
    }
    return TextResults.of(
        List.of("Table", "Create Table"),
        List.of(List.of(name.name(), requoted(definition(table).statement(context)))));
  }

  /** Consumers of the binlog decode its rows with the definition that their snapshot has shown. */
  private MySqlCreateTable definition(TableSchema table) {
    MySqlCreateTable exact = MySqlCreateTable.of(table);
    MySqlCreateTable portable =
        catalog.isLogged(table.namespace())
            ? PortableTable.of(
                exact,
                name ->
                    catalog.isLogged(name.namespace()) ? catalog.table(name).orElse(null) : null)
            : exact;
    if (portable.equals(exact)) {
      return exact;
    }
    context
        .session()
        .warn(
            SqlError.UNSUPPORTED,
            "The table is shown as the binlog represents it. Run the statement in Spark's dialect to see its own definition.");
    return portable;
  }

  private String sparkView(TableName name) {
    try {
      var view = SessionlessSpark.catalog(context).loadView(SparkIdentifiers.of(name));
      return new ShowCreateV2ViewExec(
              ShowCreateTable.getoutputAttrs(), SqlQuoting.table(name), view)
          .executeCollect()[0].getString(0);
    } catch (NoSuchViewException dropped) {
      throw new SqlException(SqlError.UNKNOWN_TABLE, dropped.getMessage(), dropped);
    }
  }

  QueryResult showCreateDatabase(String written, boolean ifNotExists) {
    String name = visibleNamespace(Optional.of(written));
    String text =
        "CREATE DATABASE %s%s /*!40100 DEFAULT CHARACTER SET %s COLLATE %s */ /*!80016 DEFAULT ENCRYPTION='N' */"
            .formatted(
                ifNotExists ? "/*!32312 IF NOT EXISTS*/ " : "",
                SqlQuoting.identifier(name),
                MySqlCollations.characterSetOf(catalog.collationOf(name)),
                catalog.collationOf(name));
    return TextResults.of(
        List.of("Database", "Create Database"), List.of(List.of(name, requoted(text))));
  }

  QueryResult describeNamespace(String written) {
    String name = visibleNamespace(Optional.of(written));
    List<List<String>> rows = new ArrayList<>(List.of(List.of("Namespace Name", name)));
    if (!InformationSchema.isNamed(name)) {
      context
          .await(context.engine().client().tables().namespaces().properties(name))
          .forEach((key, value) -> rows.add(List.of(key, value)));
    }
    return TextResults.of(List.of("info_name", "info_value"), rows);
  }

  /** Describes the columns as Spark does. */
  QueryResult describe(List<String> parts) {
    TableName name = visibleRelation(parts);
    List<List<String>> rows = new ArrayList<>();
    Optional<StructType> derived =
        InformationSchema.isNamed(name.namespace())
            ? SystemTables.find(name.namespace(), name.name()).map(SystemRelation::schema)
            : catalog.view(name).map(ViewSchema::of);
    if (derived.isPresent()) {
      for (StructField field : derived.get().fields()) {
        rows.add(
            Arrays.asList(
                field.name(),
                field.dataType().catalogString(),
                OptionConverters.toJava(field.getComment()).orElse(null)));
      }
    } else {
      for (Column column : catalog.existingTable(name).columns()) {
        rows.add(
            Arrays.asList(
                column.name(),
                SparkTypes.declared(column.declared()).catalogString(),
                column.comment().orElse(null)));
      }
    }
    return TextResults.of(List.of("col_name", "data_type", "comment"), rows);
  }

  QueryResult properties(List<String> parts, Optional<String> key) {
    TableName name = visibleRelation(parts);
    Map<String, String> properties =
        new LinkedHashMap<>(
            catalog
                .view(name)
                .map(ViewDefinition::properties)
                .orElseGet(() -> TableProperties.of(catalog.existingTable(name))));
    properties.keySet().removeAll(Trees.list(CatalogV2Util.TABLE_RESERVED_PROPERTIES()));
    return TextResults.of(
        List.of("key", "value"),
        properties.entrySet().stream()
            .filter(property -> key.map(property.getKey()::equals).orElse(true))
            .map(property -> List.of(property.getKey(), property.getValue()))
            .toList());
  }

  /**
   * Quotes the names of a definition as {@code ANSI_QUOTES} and {@code sql_quote_show_create} say.
   */
  private String requoted(String definition) {
    SessionState session = context.session();
    boolean ansi = session.syntax().contains(SyntaxOption.ANSI_QUOTES);
    boolean always = session.variable("@@sql_quote_show_create").value().equals(1L);
    if (always && !ansi) {
      return definition;
    }
    return NameReference.replaceAll(
        SqlText.parse(definition),
        reference -> {
          String name = reference.name();
          if (reference.form() != NameReference.Form.QUOTED) {
            return Optional.empty();
          }
          if (!always && !needsQuotes(name)) {
            return Optional.of(name);
          }
          return Optional.of(
              ansi ? '"' + name.replace("\"", "\"\"") + '"' : SqlQuoting.identifier(name));
        });
  }

  private static boolean needsQuotes(String name) {
    return !name.matches("[A-Za-z_]\\w*")
        || Keywords.RESERVED.contains(name.toUpperCase(Locale.ROOT));
  }

  private SqlUser user() {
    return context.session().user();
  }
}
