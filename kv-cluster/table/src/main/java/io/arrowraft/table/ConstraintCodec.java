package io.arrowraft.table;

import io.arrowraft.table.RowExpression.Call;
import io.arrowraft.table.RowExpression.Constant;
import io.arrowraft.table.RowExpression.Conversion;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Serializes expressions, column generators and constraints, as parts of a schema or of a schema
 * change. Operators are written by name, so a release rejects an operator that it does not know.
 */
public final class ConstraintCodec {
  private static final int NAME = 1;
  private static final int REFERENCE = 2;
  private static final int CONSTANT = 3;
  private static final int CONVERSION = 4;
  private static final int CALL = 5;
  private static final int IN_TIME_ZONE = 6;

  private static final int NO_GENERATOR = 0;
  private static final int DEFAULT = 1;
  private static final int COMPUTED = 2;
  private static final int IDENTITY = 3;

  private static final int CHECK = 1;
  private static final int FOREIGN_KEY = 2;
  private static final int ENFORCED_FOREIGN_KEY = 3;

  private ConstraintCodec() {}

  public static void write(DataOutputStream out, TableConstraint constraint) throws IOException {
    out.writeByte(
        constraint instanceof TableConstraint.ForeignKey key
            ? key.actions().isPresent() ? ENFORCED_FOREIGN_KEY : FOREIGN_KEY
            : CHECK);
    out.writeUTF(constraint.name());
    if (constraint instanceof TableConstraint.Check check) {
      write(out, check.condition());
      out.writeUTF(check.enforcement().name());
    } else if (constraint instanceof TableConstraint.ForeignKey key) {
      writeList(out, key.columns(), column -> write(out, column));
      out.writeUTF(key.parent().namespace());
      out.writeUTF(key.parent().name());
      writeList(out, key.parentColumns(), out::writeUTF);
      out.writeBoolean(key.rely());
      if (key.actions().isPresent()) {
        out.writeUTF(key.actions().get().onDelete().name());
        out.writeUTF(key.actions().get().onUpdate().name());
      }
    }
  }

  public static void write(DataOutputStream out, RowExpression expression) throws IOException {
    write(out, expression, 1);
  }

  private static void write(DataOutputStream out, RowExpression expression, int depth)
      throws IOException {
    ExpressionBinder.requireDepth(depth);
    if (expression instanceof RowExpression.Name name) {
      out.writeByte(NAME);
      writeList(out, name.path(), out::writeUTF);
    } else if (expression instanceof RowExpression.Reference reference) {
      out.writeByte(REFERENCE);
      out.writeLong(reference.columnId());
      writeList(out, reference.fieldIds(), out::writeInt);
      SchemaStrings.writeType(out, reference.type());
    } else if (expression instanceof Constant constant) {
      out.writeByte(CONSTANT);
      SchemaStrings.writeType(out, constant.type());
      TableSchemaCodec.writeValue(out, holderOf(constant.type()), constant.value());
    } else if (expression instanceof Conversion cast) {
      out.writeByte(CONVERSION);
      write(out, cast.operand(), depth + 1);
      SchemaStrings.writeType(out, cast.type());
      out.writeBoolean(cast.implicit());
    } else if (expression instanceof Call call) {
      out.writeByte(CALL);
      out.writeUTF(call.operator().name());
      writeList(out, call.arguments(), argument -> write(out, argument, depth + 1));
    } else if (expression instanceof RowExpression.InTimeZone zoned) {
      out.writeByte(IN_TIME_ZONE);
      write(out, zoned.operand(), depth + 1);
      out.writeUTF(zoned.zone().getId());
    }
  }

  public static TableConstraint readConstraint(DataInputStream in) throws IOException {
    int kind = in.readUnsignedByte();
    return switch (kind) {
      case CHECK ->
          new TableConstraint.Check(
              in.readUTF(),
              readExpression(in),
              named(TableConstraint.Enforcement.values(), in.readUTF()));
      case FOREIGN_KEY -> readForeignKey(in);
      case ENFORCED_FOREIGN_KEY -> readForeignKey(in).enforced(readAction(in), readAction(in));
      default -> throw unknown("constraint kind " + kind);
    };
  }

  private static TableConstraint.ForeignKey readForeignKey(DataInputStream in) throws IOException {
    return new TableConstraint.ForeignKey(
        in.readUTF(),
        readList(in, () -> readExpression(in)),
        new TableName(in.readUTF(), in.readUTF()),
        readList(in, in::readUTF),
        in.readBoolean());
  }

  private static TableConstraint.ReferentialAction readAction(DataInputStream in)
      throws IOException {
    return named(TableConstraint.ReferentialAction.values(), in.readUTF());
  }

  public static RowExpression readExpression(DataInputStream in) throws IOException {
    return readExpression(in, 1);
  }

  private static RowExpression readExpression(DataInputStream in, int depth) throws IOException {
    ExpressionBinder.requireDepth(depth);
    int kind = in.readUnsignedByte();
    return switch (kind) {
      case NAME -> new RowExpression.Name(readList(in, in::readUTF));
      case REFERENCE ->
          new RowExpression.Reference(
              in.readLong(), readList(in, in::readInt), SchemaStrings.readType(in));
      case CONSTANT -> {
        DataType type = SchemaStrings.readType(in);
        yield new Constant(type, TableSchemaCodec.readValue(in, holderOf(type)));
      }
      case CONVERSION ->
          new Conversion(
              readExpression(in, depth + 1), SchemaStrings.readType(in), in.readBoolean());
      case CALL ->
          new Call(
              named(RowOperator.values(), in.readUTF()),
              readList(in, () -> readExpression(in, depth + 1)));
      case IN_TIME_ZONE ->
          new RowExpression.InTimeZone(readExpression(in, depth + 1), zone(in.readUTF()));
      default -> throw unknown("expression kind " + kind);
    };
  }

  static void writeGenerator(DataOutputStream out, Optional<ColumnGenerator> generator)
      throws IOException {
    if (generator.isEmpty()) {
      out.writeByte(NO_GENERATOR);
    } else if (generator.get() instanceof ColumnGenerator.Identity identity) {
      out.writeByte(IDENTITY);
      out.writeLong(identity.start());
      out.writeLong(identity.step());
      out.writeBoolean(identity.always());
    } else {
      out.writeByte(generator.get() instanceof ColumnGenerator.Default ? DEFAULT : COMPUTED);
      write(out, generator.get().formula().orElseThrow());
    }
  }

  static Optional<ColumnGenerator> readGenerator(DataInputStream in) throws IOException {
    int kind = in.readUnsignedByte();
    return switch (kind) {
      case NO_GENERATOR -> Optional.empty();
      case DEFAULT -> Optional.of(new ColumnGenerator.Default(readExpression(in)));
      case COMPUTED -> Optional.of(new ColumnGenerator.Computed(readExpression(in)));
      case IDENTITY ->
          Optional.of(new ColumnGenerator.Identity(in.readLong(), in.readLong(), in.readBoolean()));
      default -> throw unknown("generator kind " + kind);
    };
  }

  private static Column holderOf(DataType type) {
    return Column.of(1, "constant", type, true);
  }

  private static ZoneId zone(String id) {
    try {
      return ZoneId.of(id);
    } catch (DateTimeException missing) {
      throw new SchemaException(
          "The schema uses the time zone "
              + id
              + ", which this Java runtime does not know. Update the runtime.",
          missing);
    }
  }

  private static <T extends Enum<T>> T named(T[] all, String name) {
    return Stream.of(all)
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> unknown("name " + name));
  }

  private static SchemaException unknown(String what) {
    return new SchemaException(
        "A stored expression or constraint has the unknown " + what + ". Upgrade this client.");
  }

  interface ElementWriter<T> {
    void write(T element) throws IOException;
  }

  interface ElementReader<T> {
    T read() throws IOException;
  }

  static <T> void writeList(DataOutputStream out, List<T> elements, ElementWriter<T> writer)
      throws IOException {
    out.writeInt(elements.size());
    for (T element : elements) {
      writer.write(element);
    }
  }

  static <T> List<T> readList(DataInputStream in, ElementReader<T> reader) throws IOException {
    List<T> elements = new ArrayList<>();
    for (int left = TableSchemaCodec.count(in, in.available()); left > 0; left--) {
      elements.add(reader.read());
    }
    return elements;
  }
}
