package io.arrowraft.table.codec;

import static io.arrowraft.table.codec.StoredMessages.optional;

import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.proto.SchemaProtos.Edit;
import java.util.Optional;

/** Converts the edits that a schema change stores. */
public final class SchemaEditCodec {
  private static final Edit.NoArguments NONE = Edit.NoArguments.getDefaultInstance();

  private SchemaEditCodec() {}

  public static Edit toProto(SchemaEdit edit) {
    Edit.Builder out = Edit.newBuilder();
    if (edit instanceof SchemaEdit.OfField field) {
      out.addAllParent(field.parent());
    }
    if (edit instanceof SchemaEdit.RenameColumn rename) {
      out.setSubject(rename.column()).setRename(rename.to());
    } else if (edit instanceof SchemaEdit.MoveColumn move) {
      out.setSubject(move.column()).setMoveAfter(toProto(move.after()));
    } else if (edit instanceof SchemaEdit.CommentColumn comment) {
      out.setSubject(comment.column()).setComment(toProto(comment.comment()));
    } else if (edit instanceof SchemaEdit.DefaultValue given) {
      Edit.DefaultValue.Builder fields =
          out.setSubject(given.column()).getDefaultValueBuilder().setType(given.type().sql());
      given
          .value()
          .ifPresent(value -> fields.setValue(ConstraintCodec.encode(given.type(), value)));
    } else if (edit instanceof SchemaEdit.DefaultExpression given) {
      out.setSubject(given.column())
          .setDefaultExpression(ConstraintCodec.toProto(given.expression()));
    } else if (edit instanceof SchemaEdit.SetOnUpdate set) {
      set.clause()
          .map(TableSchemaCodec::toProto)
          .ifPresent(out.setSubject(set.column()).getOnUpdateBuilder()::setValue);
    } else if (edit instanceof SchemaEdit.SetMySqlType set) {
      set.type()
          .map(TableSchemaCodec::toProto)
          .ifPresent(out.setSubject(set.column()).getMySqlTypeBuilder()::setValue);
    } else if (edit instanceof SchemaEdit.DropConstraint drop) {
      out.setSubject(drop.name()).setDropConstraint(NONE);
    } else if (edit instanceof SchemaEdit.WidenColumn widen) {
      out.setSubject(widen.column()).setWiden(widen.type().sql());
    } else if (edit instanceof SchemaEdit.DropNotNull drop) {
      out.setSubject(drop.column()).setDropNotNull(NONE);
    } else if (edit instanceof SchemaEdit.AddField add) {
      add.comment()
          .ifPresent(
              out.setSubject(add.name()).getAddFieldBuilder().setType(add.type().sql())
                  ::setComment);
    } else if (edit instanceof SchemaEdit.DropField drop) {
      out.setSubject(drop.name()).setDropField(NONE);
    } else if (edit instanceof SchemaEdit.EditField field) {
      out.setEditField(toProto(field.edit()));
    } else {
      SchemaEdit.Property property = (SchemaEdit.Property) edit;
      out.setSubject(property.name()).setProperty(toProto(property.value()));
    }
    return out.build();
  }

  public static SchemaEdit fromProto(Edit in) {
    String subject = in.getSubject();
    return switch (in.getKindCase()) {
      case RENAME -> new SchemaEdit.RenameColumn(subject, in.getRename());
      case MOVE_AFTER -> new SchemaEdit.MoveColumn(subject, fromProto(in.getMoveAfter()));
      case COMMENT -> new SchemaEdit.CommentColumn(subject, fromProto(in.getComment()));
      case DEFAULT_VALUE -> {
        Edit.DefaultValue given = in.getDefaultValue();
        DataType type = DataType.parse(given.getType());
        yield new SchemaEdit.DefaultValue(
            subject,
            type,
            optional(given.hasValue(), given.getValue())
                .map(bytes -> ConstraintCodec.decode(type, bytes)));
      }
      case DEFAULT_EXPRESSION ->
          new SchemaEdit.DefaultExpression(
              subject, ConstraintCodec.fromProto(in.getDefaultExpression()));
      case ON_UPDATE ->
          new SchemaEdit.SetOnUpdate(
              subject,
              optional(in.getOnUpdate().hasValue(), in.getOnUpdate().getValue())
                  .map(TableSchemaCodec::fromProto));
      case MY_SQL_TYPE ->
          new SchemaEdit.SetMySqlType(
              subject,
              optional(in.getMySqlType().hasValue(), in.getMySqlType().getValue())
                  .map(TableSchemaCodec::fromProto));
      case DROP_CONSTRAINT -> new SchemaEdit.DropConstraint(subject);
      case WIDEN -> new SchemaEdit.WidenColumn(subject, DataType.parse(in.getWiden()));
      case DROP_NOT_NULL -> new SchemaEdit.DropNotNull(subject);
      case ADD_FIELD ->
          new SchemaEdit.AddField(
              in.getParentList(),
              subject,
              DataType.parse(in.getAddField().getType()),
              optional(in.getAddField().hasComment(), in.getAddField().getComment()));
      case DROP_FIELD -> new SchemaEdit.DropField(in.getParentList(), subject);
      case EDIT_FIELD -> new SchemaEdit.EditField(in.getParentList(), fromProto(in.getEditField()));
      case PROPERTY -> new SchemaEdit.Property(subject, fromProto(in.getProperty()));
      case KIND_NOT_SET -> throw StoredMessages.unknown("kind of edit");
    };
  }

  private static Edit.OptionalText toProto(Optional<String> text) {
    Edit.OptionalText.Builder out = Edit.OptionalText.newBuilder();
    text.ifPresent(out::setText);
    return out.build();
  }

  private static Optional<String> fromProto(Edit.OptionalText in) {
    return optional(in.hasText(), in.getText());
  }
}
