package io.arrowraft.sql.command.ddl;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.command.ddl.apply.DeclaredOptions;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.tree.ddl.AlterDatabase;
import io.arrowraft.sql.parser.tree.ddl.CreateDatabase;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.DropDatabase;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs {@code CREATE}, {@code ALTER} and {@code DROP DATABASE}. */
final class NamespaceStatements {
  private NamespaceStatements() {}

  static SchemaStatement create(CreateDatabase statement, DeclaredOptions options) {
    options.requireSupportedProperties();
    Map<String, String> properties = options.appliedTo(Map.of());
    options.collation().ifPresent(collation -> properties.put(MySqlCollations.PROPERTY, collation));
    String name = statement.name();
    return SchemaStatement.of(
        schemas -> {
          schemas.context().session().user().require(Privilege.CREATE, name, null);
          if (InformationSchema.isNamed(name)
              || !schemas.change(
                  schemas
                      .tables()
                      .namespaces()
                      .create(name, properties, NameMatching.IGNORE_CASE))) {
            schemas.report(
                SqlError.DATABASE_EXISTS.exception(
                    "Can't create database '%s'; database exists", name),
                statement.mode() == CreateMode.IF_NOT_EXISTS);
          }
        });
  }

  static SchemaStatement alter(AlterDatabase statement, DeclaredOptions options) {
    options.requireSupportedProperties();
    Map<String, Optional<String>> changes = new TreeMap<>(options.propertyChanges());
    options
        .collation()
        .ifPresent(collation -> changes.put(MySqlCollations.PROPERTY, Optional.of(collation)));
    return SchemaStatement.of(
        schemas -> {
          String written = statement.name().orElseGet(schemas.catalog()::currentNamespace);
          String stored =
              existing(schemas, written, Privilege.ALTER)
                  .orElseThrow(() -> SchemaExecutor.unknownNamespace(written));
          schemas.change(schemas.tables().namespaces().alter(stored, changes));
        });
  }

  static SchemaStatement drop(DropDatabase statement) {
    return SchemaStatement.of(
        schemas -> {
          Optional<String> stored = existing(schemas, statement.name(), Privilege.DROP);
          if (stored.isEmpty()) {
            schemas.report(
                SqlError.CANNOT_DROP_DATABASE.exception(
                    "Can't drop database '%s'; database doesn't exist", statement.name()),
                statement.ifExists());
          } else if (statement.behavior() == DropDatabase.Behavior.CASCADE) {
            dropWithTables(schemas, stored.get());
          } else {
            schemas.change(schemas.tables().namespaces().drop(stored.get()));
          }
        });
  }

  private static void dropWithTables(SchemaExecutor schemas, String name) {
    List<TableName> names = schemas.catalog().tables(name);

    schemas.change(schemas.tables().dropNamespaceWithTables(name));

    names.forEach(table -> schemas.change(schemas.tables().awaitDropped(table)));
  }

  private static Optional<String> existing(
      SchemaExecutor schemas, String written, Privilege privilege) {
    Optional<String> stored = schemas.catalog().namespace(written);
    schemas.context().session().user().require(privilege, stored.orElse(written), null);
    return stored;
  }
}
