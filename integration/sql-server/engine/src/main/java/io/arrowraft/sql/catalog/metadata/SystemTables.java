package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.proto.pd.SqlReportRequest.Period;
import io.arrowraft.sql.catalog.metadata.SystemRelation.Source;
import io.arrowraft.sql.parser.tree.command.ShowStatement;
import io.arrowraft.sql.session.ResourceLines;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The system tables that the resource {@code system-tables.txt} declares, with their sources. */
public final class SystemTables {
  /** Is not listed as a database. */
  public static final String PERFORMANCE_SCHEMA = "performance_schema";

  private static final String SHOW = "show";

  /** The tables by their section of the resource, and then by name. */
  private static final Map<String, Map<String, SystemRelation>> SECTIONS = load();

  private SystemTables() {}

  /** Returns a table by its names in any case. Every user may read it. */
  public static Optional<SystemRelation> find(String namespace, String name) {
    return InformationSchema.isNamed(namespace) || PERFORMANCE_SCHEMA.equalsIgnoreCase(namespace)
        ? Optional.ofNullable(SECTIONS.get(namespace).get(name))
        : Optional.empty();
  }

  /** Returns the result of a {@code SHOW} statement without clauses. */
  public static SystemRelation report(ShowStatement.Report.Kind kind) {
    return SECTIONS.get(SHOW).get(kind.words());
  }

  static Collection<SystemRelation> ofInformationSchema() {
    return Collections.unmodifiableCollection(SECTIONS.get(InformationSchema.NAME).values());
  }

  private static Map<String, Map<String, SystemRelation>> load() {
    Map<String, Map<String, SystemRelation>> sections =
        new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    String[] section = null;
    for (String line : ResourceLines.of(SystemTables.class, "system-tables.txt")) {
      if (line.startsWith("[")) {
        section = line.substring(1, line.length() - 1).split(" ", -1);
        sections.putIfAbsent(section[0], new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
      } else {
        String[] parts = line.split(": ", 2);
        String name = parts[0];
        Source source = section[0].equals(SHOW) ? sourceOfShow(name) : sourceOfTable(name);
        boolean views = section.length > 1;
        sections.get(section[0]).put(name, new SystemRelation(name, parts[1], views, source));
      }
    }
    return sections;
  }

  private static Source sourceOfTable(String name) {
    return switch (name) {
      case "SCHEMATA" -> InformationSchema::schemata;
      case "TABLES" -> InformationSchema::tables;
      case "PARTITIONS" -> InformationSchema::partitions;
      case "COLUMNS" -> InformationSchema::columns;
      case "VIEWS" -> InformationSchema::views;
      case "STATISTICS" -> KeyRelations::statistics;
      case "TABLE_CONSTRAINTS" -> KeyRelations::tableConstraints;
      case "KEY_COLUMN_USAGE" -> KeyRelations::keyColumnUsage;
      case "REFERENTIAL_CONSTRAINTS" -> KeyRelations::referentialConstraints;
      case "CHECK_CONSTRAINTS" -> KeyRelations::checkConstraints;
      case "USER_PRIVILEGES" -> PrivilegeRelations::ofCluster;
      case "SCHEMA_PRIVILEGES" -> PrivilegeRelations::ofNamespaces;
      case "TABLE_PRIVILEGES" -> PrivilegeRelations::ofTables;
      case "KEYWORDS" -> (scope, rows) -> ServerRelations.keywords(rows);
      case "ENGINES" -> (scope, rows) -> ServerRelations.engines(rows);
      case "PLUGINS" -> (scope, rows) -> ServerRelations.plugins(rows);
      case "CHARACTER_SETS" -> (scope, rows) -> ServerRelations.characterSets(rows);
      case "COLLATIONS" -> (scope, rows) -> ServerRelations.collations(rows);
      case "COLLATION_CHARACTER_SET_APPLICABILITY" ->
          (scope, rows) -> ServerRelations.collations(row -> rows.add(row[0], row[1]));
      case "PROCESSLIST" -> ServerRelations.processes(Integer.MAX_VALUE);
      case "CLUSTER_SQL_SERVERS" -> activity(ActivityRelations::servers);
      case "CLUSTER_STATEMENTS" -> activity(table -> table.statements(Period.SINCE_START));
      case "CLUSTER_RECENT_STATEMENTS" -> activity(table -> table.statements(Period.RECENT));
      case "CLUSTER_SESSIONS" -> activity(ActivityRelations::sessions);
      case "CLUSTER_LOCK_WAITS" -> activity(ActivityRelations::lockWaits);
      case "CLUSTER_DEADLOCKS" -> activity(ActivityRelations::deadlocks);
      case "INNODB_TRX" -> activity(ActivityRelations::innodbTransactions);
      case "data_lock_waits" -> activity(ActivityRelations::dataLockWaits);
      case "events_statements_summary_by_digest" -> activity(ActivityRelations::summaryByDigest);
      case "global_variables" -> ServerRelations.variables(true);
      case "session_variables" -> ServerRelations.variables(false);
      case "global_status", "session_status" -> ServerRelations::status;
      default -> (scope, rows) -> {};
    };
  }

  private static Source activity(Consumer<ActivityRelations> table) {
    return (scope, rows) -> table.accept(new ActivityRelations(scope, rows));
  }

  private static Source sourceOfShow(String words) {
    return switch (words) {
      case "PROCESSLIST" -> ServerRelations.processes(ServerRelations.BRIEF_TEXT_LENGTH);
      case "FULL PROCESSLIST" -> ServerRelations.processes(Integer.MAX_VALUE);
      case "BINARY LOG STATUS" -> BinlogRelations::position;
      case "BINARY LOGS" -> BinlogRelations::files;
      case "BINLOG STATUS" -> BinlogRelations::writer;
      case "PRIVILEGES" -> (scope, rows) -> PrivilegeRelations.kinds(rows);
      default -> (scope, rows) -> {};
    };
  }
}
