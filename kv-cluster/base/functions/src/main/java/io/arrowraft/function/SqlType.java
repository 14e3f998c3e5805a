package io.arrowraft.function;

import io.arrowraft.table.DataType.Kind;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The SQL types of a parameter or of the result of a {@link Scalar} method, if its Java type does
 * not imply them. A DATE is an {@code int} of days since 1970, and a timestamp is a {@code long} of
 * microseconds. An interval has the kind of its representation, INTEGER or BIGINT.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.PARAMETER})
public @interface SqlType {
  /** Returns the allowed types. For a result, the first is the default. */
  Kind[] value();
}
