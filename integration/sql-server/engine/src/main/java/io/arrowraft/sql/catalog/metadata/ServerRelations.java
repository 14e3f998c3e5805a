package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.sql.catalog.metadata.SystemRelation.Rows;
import io.arrowraft.sql.catalog.metadata.SystemRelation.Source;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.expression.collation.name.NumberedCollation;
import io.arrowraft.sql.parser.Keywords;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.RunningStatement;
import io.arrowraft.sql.session.SqlUser;
import java.lang.management.ManagementFactory;
import java.util.List;

/** The rows of the system tables about the server's features, variables and sessions. */
final class ServerRelations {
  static final int BRIEF_TEXT_LENGTH = 100;

  private static final String STORAGE = "Arrowraft's storage, under the name that clients expect";

  private ServerRelations() {}

  static void keywords(Rows rows) {
    Keywords.RESERVED.forEach(word -> rows.add(word, 1));
  }

  static void engines(Rows rows) {
    rows.add(InformationSchema.ENGINE, "DEFAULT", STORAGE, "YES", "NO", "YES");
  }

  static void plugins(Rows rows) {
    plugin(rows, "caching_sha2_password", "AUTHENTICATION", "Caching SHA-2 authentication");
    plugin(rows, InformationSchema.ENGINE, "STORAGE ENGINE", STORAGE);
  }

  private static void plugin(Rows rows, String name, String type, String description) {
    String license = "Apache License 2.0";
    rows.add(
        name, "1.0", "ACTIVE", type, "1.0", null, null, "Arrowraft", description, license, "FORCE");
  }

  /** Lists the character sets of connections. All strings are stored in utf8mb4. */
  static void characterSets(Rows rows) {
    rows.add("ascii", "ascii_general_ci", "US ASCII", 1);
    rows.add("binary", "binary", "Binary pseudo charset", 1);
    rows.add("latin1", "latin1_swedish_ci", "cp1252 West European", 1);
    rows.add("utf8mb3", "utf8mb3_general_ci", "UTF-8 Unicode", 3);
    rows.add("utf8mb4", MySqlCollations.DEFAULT, "UTF-8 Unicode", 4);
  }

  static void collations(Rows rows) {
    for (NumberedCollation collation : NumberedCollation.ALL) {
      String name = collation.name();
      String padding = name.contains("_0900_") || name.equals("binary") ? "NO PAD" : "PAD SPACE";
      rows.add(
          name,
          collation.characterSet(),
          collation.id(),
          collation.isDefault() ? "Yes" : "",
          "Yes",
          collation.sortLength(),
          padding);
    }
  }

  static Source variables(boolean global) {
    return (scope, rows) ->
        scope.context().session().listVariables(global, scope::selects).forEach(rows::add);
  }

  static void status(CatalogScope scope, Rows rows) {
    List<ClientSession> all = scope.context().session().serverSessions();
    long running = all.stream().filter(each -> each.running() != null).count();
    rows.add("Threads_connected", Integer.toString(all.size()));
    rows.add("Threads_running", Long.toString(running));
    rows.add("Uptime", Long.toString(ManagementFactory.getRuntimeMXBean().getUptime() / 1000));
  }

  /** Lists the sessions of the user, or all of them for an administrator. */
  static Source processes(int textLength) {
    return (scope, rows) -> {
      SqlUser user = scope.user();
      boolean seesAll = user.has(Privilege.ADMIN, null, null);
      for (ClientSession each : scope.context().session().serverSessions()) {
        if (seesAll || each.user().name().equals(user.name())) {
          RunningStatement statement = each.running();
          String info = statement == null ? null : statement.description();
          String idle = each.transaction().hasStarted() ? "in transaction" : "";
          rows.add(
              each.id(),
              each.user().name(),
              each.address(),
              each.database().orElse(null),
              statement == null ? "Sleep" : "Query",
              each.timeInState().toSeconds(),
              statement == null ? idle : "executing",
              info == null ? null : info.substring(0, Math.min(info.length(), textLength)));
        }
      }
    };
  }
}
