/**
 * Translates between Spark's DDL statements and the table schemas stored in the cluster.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code CreateTableTranslator} implements {@code CREATE TABLE}, with {@code ColumnDefaults},
 *       {@code KeyConstraint} and {@code TableProperties}.
 *   <li>{@code AlterTableTranslator} implements {@code ALTER TABLE}, and {@code IndexedTable}
 *       implements index DDL.
 *   <li>{@code ExpressionTranslator} converts SQL to stored expressions, for {@code
 *       ColumnDefaults}, {@code GeneratedColumns} and {@code StoredConstraint}.
 *   <li>{@code InheritedKeys}, {@code SchemaEvolution} and {@code SchemaMerge} handle schema
 *       changes that are part of a write.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every clause of a statement is either persisted or rejected before anything is changed.
 *   <li>The output of {@code SHOW CREATE TABLE} re-creates an equivalent table. Table properties
 *       express the features for which Spark has no syntax.
 *   <li>A statement returns once all clients use the new schema.
 * </ol>
 *
 * <p>Threading: stateless; runs on driver threads.
 */
@NullMarked
package io.arrowraft.spark.planner.ddl;

import org.jspecify.annotations.NullMarked;
