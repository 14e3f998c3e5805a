package io.arrowraft.catalog.user;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.table.codec.StoredMessages;
import java.util.stream.Collectors;

/** Serializes users. */
final class UserAccountCodec {
  private static final int BYTES_MAX = 1 << 20;

  private UserAccountCodec() {}

  static Bytes encode(UserAccount user) {
    CatalogProtos.User.Builder out = CatalogProtos.User.newBuilder().setId(user.id());
    user.password()
        .ifPresent(
            password ->
                out.getPasswordBuilder()
                    .setIterations(password.iterations())
                    .setSalt(Wire.of(password.salt()))
                    .setHash(Wire.of(password.hash())));
    for (UserAccount.Grant grant : user.grants()) {
      out.addGrantsBuilder()
          .setNamespace(grant.namespace())
          .setTable(grant.table())
          .setPrivilege(grant.privilege());
    }
    Bytes record = CatalogRecords.encode(out.build());
    if (record.length() > BYTES_MAX) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The grants of user %s have %d bytes, but the limit is %d. Grant privileges on namespaces instead of tables."
              .formatted(user.name(), record.length(), BYTES_MAX));
    }
    return record;
  }

  static UserAccount decode(String name, Bytes stored) {
    return CatalogRecords.decode(
        "user " + name,
        stored,
        CatalogProtos.User.parser(),
        in ->
            new UserAccount(
                name,
                in.getId(),
                StoredMessages.optional(in.hasPassword(), in.getPassword())
                    .map(
                        hash ->
                            new UserAccount.PasswordHash(
                                hash.getIterations(),
                                Wire.of(hash.getSalt()),
                                Wire.of(hash.getHash()))),
                in.getGrantsList().stream()
                    .map(
                        grant ->
                            new UserAccount.Grant(
                                grant.getNamespace(), grant.getTable(), grant.getPrivilege()))
                    .collect(Collectors.toSet())));
  }
}
