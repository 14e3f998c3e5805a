package io.arrowraft.cli.backup;

import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a command line argument as a table name. */
final class TableNameConverter implements ITypeConverter<TableName> {
  @Override
  public TableName convert(String argument) {
    try {
      return TableName.parse(argument);
    } catch (SchemaException malformed) {
      throw new TypeConversionException(malformed.getMessage());
    }
  }
}
