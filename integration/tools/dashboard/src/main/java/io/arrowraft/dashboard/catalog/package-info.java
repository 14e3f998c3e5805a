/**
 * Follows the catalog on behalf of the placement driver, which does not know tables: passes on
 * their primary zones, and records their changes as events.
 */
package io.arrowraft.dashboard.catalog;
