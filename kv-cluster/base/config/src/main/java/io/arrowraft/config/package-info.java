/**
 * Declares, validates and displays the settings of a server.
 *
 * <p>A {@link io.arrowraft.config.Setting} is a constant that holds the key, type, default, range
 * and description. A {@link io.arrowraft.config.SettingCatalog} collects the settings of one kind
 * of server, and a {@link io.arrowraft.config.Configuration} holds their values. The TOML reader,
 * the template and the JSON views are all generated from the catalog.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every value that a configuration was given has the declared type and range.
 *   <li>A value from a later {@link io.arrowraft.config.SettingSource} overrides one from an
 *       earlier source, regardless of the order in which they were added.
 *   <li>Defaults depend only on other settings and on the {@link
 *       io.arrowraft.config.MachineResources} that the caller passes in.
 * </ol>
 *
 * <p>Threading: all types are immutable.
 */
package io.arrowraft.config;
