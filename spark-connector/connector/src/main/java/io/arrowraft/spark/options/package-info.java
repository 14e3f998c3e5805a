/**
 * Parses the options of writes ({@code TikvWriteOptions}) and of change queries ({@code
 * ChangelogOptions}). All options are declared in the planner's {@code ConnectorOption}.
 *
 * <p>Threading: all classes are immutable.
 */
package io.arrowraft.spark.options;
