package io.arrowraft.spark.version;

import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.catalog.CatalogPlugin;
import scala.collection.immutable.Seq;

/**
 * Finds a session's catalogs through its analyzer. Spark's {@code CatalogManager} is a class in 4.1
 * and an interface in 4.2, so compiled calls to it link with only one of them.
 */
public final class CatalogLookup {
  private CatalogLookup() {}

  /** Returns the catalog in which Spark looks for the table with this multipart name. */
  public static CatalogPlugin of(SparkSession session, Seq<String> name) {
    return session.sessionState().analyzer().CatalogAndIdentifier().unapply(name).get()._1();
  }
}
