package io.arrowraft.spark.extensions.cache;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.connector.catalog.Identifier;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Removes cached data that Spark does not invalidate itself. */
public final class Uncache {
  private static final Pattern CATALOG_SETTING = Pattern.compile("spark\\.sql\\.catalog\\.([^.]+)");

  private Uncache() {}

  /**
   * Removes all cached data of a table, as {@code DROP TABLE} does. Otherwise Spark would serve it
   * for the next table with the same name.
   */
  public static void table(String catalog, TableName table) {
    Identifier identifier = Identifier.of(new String[] {table.namespace()}, table.name());
    uncache(SparkSession.active(), catalog, identifier);
    withOtherNativeTypes(catalog, identifier);
  }

  /**
   * Removes the cached data of a table that was read with other native types. Such a read uses a
   * derived catalog, so Spark takes it for another table.
   */
  public static void withOtherNativeTypes(String catalog, Identifier table) {
    Option<SparkSession> active = SparkSession.getActiveSession();
    if (active.isEmpty() || active.get().sharedState().cacheManager().isEmpty()) {
      return;
    }
    CollectionConverters.asJava(active.get().conf().getAll()).keySet().stream()
        .map(CATALOG_SETTING::matcher)
        .filter(Matcher::matches)
        .map(setting -> setting.group(1))
        .filter(other -> !other.equals(catalog) && originOf(other).equals(originOf(catalog)))
        .forEach(other -> uncache(active.get(), other, table));
  }

  private static String originOf(String catalog) {
    return catalog.split(NativeTypes.CATALOG_INFIX, 2)[0];
  }

  private static void uncache(SparkSession session, String catalog, Identifier table) {
    session
        .sharedState()
        .cacheManager()
        .uncacheTableOrView(
            session,
            Trees.seq(List.of(catalog, String.join(".", table.namespace()), table.name())),
            /* cascade= */ true,
            /* blocking= */ false);
  }
}
