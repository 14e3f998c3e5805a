package io.arrowraft.sql.text;

import org.apache.spark.sql.types.DataType;

/**
 * A typed value: the argument of a placeholder, or the value of a variable.
 *
 * @param value in Catalyst's representation, such as {@code UTF8String}; null for NULL
 */
public record SqlValue(Object value, DataType type) {}
