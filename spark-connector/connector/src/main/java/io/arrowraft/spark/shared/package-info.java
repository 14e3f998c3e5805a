/**
 * What the connector shares with the SQL server: the type mapping ({@code types}), key ranges and
 * pushdown ({@code pushdown}), the translation of DDL ({@code ddl}), and access to Catalyst's trees
 * ({@code catalyst}). {@code DependencyRulesIT} lists the other classes that the SQL server may
 * use.
 */
package io.arrowraft.spark.shared;
