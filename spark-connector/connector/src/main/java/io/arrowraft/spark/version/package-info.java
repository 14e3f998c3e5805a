/**
 * The supported Spark versions and the differences between them. One jar, compiled against Spark
 * 4.2, runs on all of them.
 *
 * <ul>
 *   <li>{@code SupportedSpark} rejects other versions, and detects the features that only some
 *       supported versions have.
 *   <li>{@code CatalogLookup} and the planner's {@code SparkInternals} access the parts of Spark
 *       whose names or types differ.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The resource {@code supported.properties} declares the range of versions, for both the
 *       connector and the build.
 *   <li>Outside this package, every reference to Spark links on every supported version, except for
 *       the implementations of interfaces that Spark 4.2 added. {@code LinkageIT} checks this and
 *       lists the exceptions.
 *   <li>No code catches a {@code LinkageError}, so a rule is never skipped.
 *   <li>This package depends on no other package of the connector.
 * </ol>
 *
 * <p>Threading: no class has mutable state.
 */
package io.arrowraft.spark.version;
