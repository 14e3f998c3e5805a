package io.arrowraft.client.data;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Maps a record component to a column or struct field of another name.
 *
 * <pre>{@code
 * record Item(String sku, @ColumnName("class") String category) {}
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface ColumnName {
  /** Returns the case-insensitive name of the column or field. */
  String value();
}
