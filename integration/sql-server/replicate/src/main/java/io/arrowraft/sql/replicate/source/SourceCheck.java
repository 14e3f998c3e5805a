package io.arrowraft.sql.replicate.source;

import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the source's version, settings and privileges. */
public final class SourceCheck {
  private final SourceServer server;
  private final List<String> problems = new ArrayList<>();

  private SourceCheck(SourceServer server) {
    this.server = server;
  }

  /** Returns the problems that prevent replication, each with its remedy. */
  public static List<String> problems(SourceServer server, Consumer<String> notes) {
    SourceCheck check = new SourceCheck(server);
    if (!server
        .version()
        .matches(server.isMariaDb() ? "(10\\.([5-9]|1\\d)|1[1-9])\\..*" : "8\\..*")) {
      return List.of(
          "Version %s is not supported. Use MySQL 8.4 or MariaDB 10.11."
              .formatted(server.version()));
    }
    boolean privileged = check.privileges();
    check.settings(privileged);
    if (server.variable("gtid_mode").startsWith("OFF")) {
      notes.accept(
          "The source has no GTIDs, so the replication cannot fail over to another server. To enable them, start it with --gtid-mode=ON --enforce-gtid-consistency=ON.");
    }
    for (String durability : List.of("sync_binlog", "innodb_flush_log_at_trx_commit")) {
      if (!server.variable(durability).equals("1")) {
        notes.accept(
            "If the source crashes, it can lose transactions that were replicated. To prevent this: "
                + check.fix(durability, "1"));
      }
    }
    return check.problems;
  }

  private boolean privileges() {
    String global =
        server.query("SHOW GRANTS").stream()
            .map(row -> row.get(0))
            .filter(grant -> grant.contains(" ON *.* "))
            .map(grant -> grant.substring("GRANT".length(), grant.indexOf(" ON *.* ")) + ",")
            .collect(Collectors.joining());
    List<String> missing =
        Stream.of(
                "RELOAD",
                "PROCESS",
                "REPLICATION SLAVE",
                server.isMariaDb() ? "BINLOG MONITOR" : "REPLICATION CLIENT")
            .filter(
                name -> !global.contains(" " + name + ",") && !global.contains(" ALL PRIVILEGES,"))
            .toList();
    String account =
        "'" + server.value("SELECT CURRENT_USER()").replaceFirst("@([^@]*)$", "'@'$1") + "'";
    if (!missing.isEmpty()) {
      problems.add(
          "The user lacks privileges. Run: GRANT %s ON *.* TO %s;"
              .formatted(String.join(", ", missing), account));
    }
    if (server.databaseCollation().isEmpty()) {
      problems.add(
          "Database %1$s does not exist, or the user cannot read it. Run: GRANT SELECT ON %1$s.* TO %2$s;"
              .formatted(SqlQuoting.identifier(server.address().database()), account));
    }
    return missing.isEmpty();
  }

  private void settings(boolean privileged) {
    if (!server.variable("log_bin").equals("ON")) {
      problems.add(
          "The binlog is disabled. Add log_bin to the section [mysqld] of the server's configuration, and restart it.");
    } else if (privileged) {
      List<String> status = server.binlogStatus();
      String database = server.address().database();
      if ((!status.get(2).isEmpty() && !List.of(status.get(2).split(",", -1)).contains(database))
          || List.of(status.get(3).split(",", -1)).contains(database)) {
        problems.add(
            "The binlog omits database %s. Remove binlog_do_db and binlog_ignore_db from the server's configuration, and restart it."
                .formatted(database));
      }
    }
    require("binlog_format", "ROW");
    require("binlog_row_image", "FULL");
    require("binlog_row_value_options", "");
    require("log_bin_compress", "OFF");

    boolean wasReplica = !server.isMariaDb() || !server.variable("gtid_slave_pos").isEmpty();
    if (wasReplica
        && server.variable("log_bin").equals("ON")
        && server.variable("log_slave_updates").equals("OFF")) {
      problems.add(
          "The binlog omits replicated transactions. Add log_slave_updates to the server's configuration, and restart it.");
    }
  }

  private void require(String variable, String wanted) {
    String actual = server.variable(variable);
    if (!actual.isEmpty() && !actual.equals(wanted)) {
      problems.add(
          "%s is %s. Change it, and reconnect the applications: %s"
              .formatted(variable, actual, fix(variable, "'" + wanted + "'")));
    }
  }

  private String fix(String variable, String value) {
    return (server.isMariaDb()
            ? "SET GLOBAL %s = %s; (also in the server's configuration)"
            : "SET PERSIST %s = %s;")
        .formatted(variable, value);
  }
}
