package io.arrowraft.catalog.name;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;

/** Parses and validates user-supplied table and namespace names. */
public final class TableNames {
  private TableNames() {}

  public static TableName parse(String text) {
    try {
      return TableName.parse(text);
    } catch (SchemaException malformed) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT, malformed.getMessage(), malformed);
    }
  }

  /** Validates a namespace using the rules for table names. */
  public static String namespace(String text) {
    return parse(text + ".t").namespace();
  }
}
