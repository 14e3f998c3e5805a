package io.arrowraft.pd.state;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.etcd.StoredRecord;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pd.EtcdRecord;
import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.proto.pd.Meta;
import io.arrowraft.proto.pd.ServiceSafePoint;
import io.arrowraft.proto.pd.Setting;
import java.nio.ByteBuffer;

/**
 * Encodes the keys and values of the stored records.
 *
 * <p>Key layout: {@code p m} is the meta record, {@code p s <id>} a store, {@code p r <id>} a
 * region, {@code p h <service>} a service safe point, {@code p c <name>} a setting, {@code p n
 * <id>} a member, and {@code p e ...} an etcd record (see {@link StoredRecord}). Ids are 8 bytes,
 * big-endian.
 */
final class StateRecords {
  private static final byte SPACE = 'p';
  private static final byte META = 'm';
  private static final byte STORE = 's';
  private static final byte REGION = 'r';
  private static final byte SERVICE_SAFE_POINT = 'h';
  private static final byte SETTING = 'c';
  private static final byte MEMBER = 'n';
  private static final byte ETCD = 'e';

  static final ByteString META_KEY = ByteString.copyFrom(new byte[] {SPACE, META});

  private StateRecords() {}

  static StateWrite put(Meta meta) {
    return new StateWrite(META_KEY, VersionedMessageCodec.encode(meta));
  }

  static StateWrite put(Store store) {
    return new StateWrite(idKey(STORE, store.getId()), VersionedMessageCodec.encode(store));
  }

  static StateWrite put(Region region) {
    return new StateWrite(idKey(REGION, region.getId()), VersionedMessageCodec.encode(region));
  }

  static StateWrite deleteStore(long id) {
    return new StateWrite(idKey(STORE, id), null);
  }

  static StateWrite deleteRegion(long id) {
    return new StateWrite(idKey(REGION, id), null);
  }

  static StateWrite put(MemberRecord member) {
    return new StateWrite(idKey(MEMBER, member.getId()), VersionedMessageCodec.encode(member));
  }

  static StateWrite deleteMember(long id) {
    return new StateWrite(idKey(MEMBER, id), null);
  }

  static StateWrite put(ServiceSafePointRecord hold) {
    return put(message(hold));
  }

  static StateWrite put(ServiceSafePoint hold) {
    return new StateWrite(
        serviceSafePointKey(hold.getService()), VersionedMessageCodec.encode(hold));
  }

  static ServiceSafePoint message(ServiceSafePointRecord hold) {
    return ServiceSafePoint.newBuilder()
        .setService(hold.service())
        .setSafePoint(hold.safePoint())
        .setExpiresAt(hold.expiresAt())
        .setOwner(hold.owner())
        .build();
  }

  static StateWrite deleteServiceSafePoint(ByteString service) {
    return new StateWrite(serviceSafePointKey(service), null);
  }

  static StateWrite put(String setting, String value) {
    return new StateWrite(
        settingKey(setting),
        VersionedMessageCodec.encode(
            Setting.newBuilder().setName(setting).setValue(value).build()));
  }

  static StateWrite deleteSetting(String setting) {
    return new StateWrite(settingKey(setting), null);
  }

  static StateWrite of(StoredRecord record) {
    return new StateWrite(
        ByteString.copyFrom(new byte[] {SPACE, ETCD}).concat(record.key()),
        record.value() == null ? null : VersionedMessageCodec.encode(record.value()));
  }

  /** Decodes one stored record and passes it to the state being loaded. */
  static void load(ByteString key, ByteString value, Loader state) {
    if (key.size() < 2 || key.byteAt(0) != SPACE) {
      throw new CorruptStateException(
          "A stored record has an unrecognised key of " + key.size() + " bytes");
    }
    switch (key.byteAt(1)) {
      case META ->
          state.meta(VersionedMessageCodec.decode(value, Meta.parser(), "The meta record"));
      case STORE ->
          state.store(VersionedMessageCodec.decode(value, Store.parser(), "A store record"));
      case REGION ->
          state.region(VersionedMessageCodec.decode(value, Region.parser(), "A region record"));
      case SERVICE_SAFE_POINT -> {
        ServiceSafePoint m =
            VersionedMessageCodec.decode(
                value, ServiceSafePoint.parser(), "A service safe point record");
        state.hold(
            new ServiceSafePointRecord(
                m.getService(), m.getSafePoint(), m.getExpiresAt(), m.getOwner()));
      }
      case SETTING -> {
        Setting m = VersionedMessageCodec.decode(value, Setting.parser(), "A setting record");
        state.setting(m.getName(), m.getValue());
      }
      case MEMBER ->
          state.member(
              VersionedMessageCodec.decode(value, MemberRecord.parser(), "A member record"));
      case ETCD ->
          state.etcd(VersionedMessageCodec.decode(value, EtcdRecord.parser(), "An etcd record"));
      default ->
          throw new CorruptStateException("A stored record has the unknown kind " + key.byteAt(1));
    }
  }

  /** Receives decoded records, in any order. */
  interface Loader {
    void meta(Meta meta);

    void store(Store store);

    void region(Region region);

    void hold(ServiceSafePointRecord hold);

    void setting(String name, String value);

    void member(MemberRecord member);

    void etcd(EtcdRecord record);
  }

  private static ByteString idKey(byte kind, long id) {
    return ByteString.copyFrom(ByteBuffer.allocate(10).put(SPACE).put(kind).putLong(id).flip());
  }

  private static ByteString settingKey(String name) {
    return ByteString.copyFrom(new byte[] {SPACE, SETTING}).concat(ByteString.copyFromUtf8(name));
  }

  private static ByteString serviceSafePointKey(ByteString service) {
    return ByteString.copyFrom(new byte[] {SPACE, SERVICE_SAFE_POINT}).concat(service);
  }
}
