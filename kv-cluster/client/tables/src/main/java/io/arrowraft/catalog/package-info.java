/**
 * The table layer: the catalog, online schema changes and the write path. The entry point is {@link
 * io.arrowraft.catalog.AsyncClient}, whose {@link io.arrowraft.catalog.Tables} lead to the other
 * packages. The Java API, the SQL server, the Spark connector and backups are built on it. It is
 * not a supported API, and may change in any release.
 *
 * <ol>
 *   <li>Schemas are stored in the cluster itself and are changed transactionally, like other data.
 *   <li>Table ids and generated row ids come from counters and are never reused. Ids that a client
 *       reserved but did not use are lost.
 *   <li>Changes of unrelated tables write no common key.
 * </ol>
 */
package io.arrowraft.catalog;
