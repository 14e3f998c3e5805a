package io.arrowraft.sql.command.ddl;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Parses {@code CREATE}, {@code ALTER} and {@code DROP DATABASE}, with the clauses of both
 * syntaxes.
 */
final class NamespaceStatements {
  private final TokenCursor tokens;
  private final Map<String, Optional<String>> properties = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();

  /** The cursor is located after the word {@code DATABASE} or one of its synonyms. */
  NamespaceStatements(TokenCursor tokens) {
    this.tokens = tokens;
  }

  SchemaStatement create() {
    boolean ifNotExists = tokens.accept("IF", "NOT", "EXISTS");
    String name = tokens.identifier();
    options();
    return SchemaStatement.of(
        schemas -> {
          schemas.context().session().user().require(Privilege.CREATE, name, null);
          warnings.forEach(schemas::warn);
          Map<String, String> initial = new TreeMap<>();
          properties.forEach((key, value) -> value.ifPresent(text -> initial.put(key, text)));
          if (InformationSchema.isNamed(name)
              || !schemas.change(
                  schemas.tables().namespaces().create(name, initial, NameMatching.IGNORE_CASE))) {
            schemas.report(
                SqlError.DATABASE_EXISTS.exception(
                    "Can't create database '%s'; database exists", name),
                ifNotExists);
          }
        });
  }

  SchemaStatement alter() {
    boolean unnamed =
        Set.of("DEFAULT", "CHARACTER", "CHARSET", "COLLATE").contains(tokens.peek().keyword());
    Optional<String> name = unnamed ? Optional.empty() : Optional.of(tokens.identifier());
    options();
    return change(name);
  }

  /** Parses the rest of {@code COMMENT ON DATABASE}. */
  SchemaStatement comment() {
    String name = tokens.identifier();
    tokens.expect("IS");
    properties.put(
        TableSchema.COMMENT,
        tokens.accept("NULL") ? Optional.empty() : Optional.of(tokens.string()));
    tokens.expectEnd();
    return change(Optional.of(name));
  }

  private SchemaStatement change(Optional<String> name) {
    return SchemaStatement.of(
        schemas -> {
          String written = name.orElseGet(schemas.catalog()::currentNamespace);
          String stored =
              existing(schemas, written, Privilege.ALTER)
                  .orElseThrow(() -> SchemaExecutor.unknownNamespace(written));
          warnings.forEach(schemas::warn);
          schemas.change(schemas.tables().namespaces().alter(stored, properties));
        });
  }

  /** Without {@code CASCADE} or {@code RESTRICT}, only MySQL's dialect drops the tables too. */
  SchemaStatement drop(Dialect dialect) {
    boolean ifExists = tokens.accept("IF", "EXISTS");
    String name = tokens.identifier();
    String behavior = tokens.acceptAny("CASCADE", "RESTRICT");
    tokens.expectEnd();
    boolean cascade = behavior.isEmpty() ? dialect == Dialect.MYSQL : behavior.equals("CASCADE");
    return SchemaStatement.of(
        schemas ->
            existing(schemas, name, Privilege.DROP)
                .ifPresentOrElse(
                    stored -> drop(schemas, stored, cascade),
                    () ->
                        schemas.report(
                            SqlError.CANNOT_DROP_DATABASE.exception(
                                "Can't drop database '%s'; database doesn't exist", name),
                            ifExists)));
  }

  private static void drop(SchemaExecutor schemas, String name, boolean cascade) {
    if (!cascade) {
      schemas.change(schemas.tables().namespaces().drop(name));
      return;
    }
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

  private void options() {
    Optional<String> characterSet = Optional.empty();
    Optional<String> collation = Optional.empty();
    while (!tokens.atEnd()) {
      tokens.accept("DEFAULT");
      if (tokens.accept("CHARACTER", "SET") || tokens.accept("CHARSET")) {
        characterSet = Optional.of(value());
        characterSet.flatMap(MySqlTypes::characterSetWarning).ifPresent(warnings::add);
      } else if (tokens.accept("COLLATE") || tokens.accept("COLLATION")) {
        collation = Optional.of(value());
      } else if (tokens.accept("COMMENT")) {
        properties.put(TableSchema.COMMENT, Optional.of(value()));
      } else if (tokens.accept("ENCRYPTION")) {
        if (!value().equalsIgnoreCase("N")) {
          throw DdlCommands.unsupported("ENCRYPTION");
        }
      } else if (tokens.at("LOCATION") || tokens.at("SET", "LOCATION")) {
        throw DdlCommands.unsupported("LOCATION");
      } else {
        boolean unset = tokens.expectAny("WITH", "SET", "UNSET").equals("UNSET");
        tokens.expectAny("PROPERTIES", "DBPROPERTIES");
        properties.putAll(properties(tokens, unset));
      }
    }
    MySqlCollations.declared(characterSet, collation)
        .ifPresent(name -> properties.put(MySqlCollations.PROPERTY, Optional.of(name)));
  }

  /** Parses the properties of a database or a view. */
  static Map<String, Optional<String>> properties(TokenCursor tokens, boolean unset) {
    Map<String, Optional<String>> properties = TableOptions.properties(tokens, unset);
    properties.keySet().forEach(TableProperties::requireSupported);
    return properties;
  }

  private String value() {
    tokens.accept("=");
    return tokens.identifierOrString();
  }
}
