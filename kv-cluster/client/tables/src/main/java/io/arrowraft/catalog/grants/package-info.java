/**
 * Decides which keys the grants of an SQL user allow. Stores run this code with their own client;
 * see decision record 0051.
 *
 * <ol>
 *   <li>Grants name tables, and keys contain table ids. {@code TableOwners} derives the name of
 *       each id from the history of the catalog, so it also knows the ids of dropped and truncated
 *       tables for as long as they can be read.
 *   <li>A restricted user cannot give an id another name. It can publish only an id that a store
 *       has reserved for that name, and a store runs its renames.
 *   <li>Every catalog record that a restricted user writes is decoded and checked, because clients
 *       with more privileges act on it: they continue schema changes and delete ranges.
 *   <li>Catalog keys that {@code CatalogKey} does not know require the ADMIN privilege.
 *   <li>A permission rests on grants that are at most the configured staleness old. A denial rests
 *       on grants that were read after the request arrived.
 * </ol>
 *
 * <p>Reading order: {@code CatalogGrants}, {@code KeyRules}, {@code CatalogWrites}. {@code
 * CatalogGrants} and {@code PolicyCache} are thread-safe, and {@code GrantPolicy} is immutable.
 */
package io.arrowraft.catalog.grants;
