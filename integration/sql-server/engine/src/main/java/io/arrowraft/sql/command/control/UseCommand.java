package io.arrowraft.sql.command.control;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.Namespaces;
import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code USE shop}. A user without privileges in a database cannot find out whether it exists. */
public record UseCommand(String name, ClientSession session) implements SqlCommand {

  @Override
  public StatementResult execute(StatementContext context) {
    Namespaces catalog = context.engine().client().tables().namespaces();
    List<String> namespaces = new ArrayList<>(context.await(catalog.list()));
    namespaces.add(InformationSchema.NAME);
    List<String> matches = CatalogNames.candidates(namespaces, name);
    String found = matches.size() == 1 ? matches.get(0) : name;
    if (!InformationSchema.isNamed(found) && !session.user().canSee(found, null)) {
      throw SqlError.DATABASE_ACCESS_DENIED.exception(
          "User '%s' has no privilege in database '%s'. An administrator can grant one.",
          session.user().name(), name);
    }
    if (matches.size() != 1) {
      throw SqlError.UNKNOWN_DATABASE.exception(
          "Unknown database '%s'. Create it with CREATE DATABASE, or list the databases with SHOW DATABASES.",
          name);
    }
    session.setDatabase(
        found,
        MySqlCollations.ofDatabase(
            InformationSchema.isNamed(found)
                ? Map.of()
                : context.await(catalog.properties(found))));
    return UpdateResult.NONE;
  }
}
