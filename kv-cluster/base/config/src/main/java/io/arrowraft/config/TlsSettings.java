package io.arrowraft.config;

import io.arrowraft.runtime.security.CertificateNames;
import io.arrowraft.runtime.security.Effect;
import io.arrowraft.runtime.security.SecurityOptions;
import java.util.List;

/**
 * TLS settings shared by stores and the placement driver. Each server declares its own setting for
 * the CA certificate path, because TiKV and PD use different keys for it.
 */
public final class TlsSettings {
  public static final Setting<String> CERT_PATH =
      Setting.string("security.cert-path", "")
          .description("PEM file with this node's certificate, issued for its advertised host.");

  public static final Setting<String> KEY_PATH =
      Setting.string("security.key-path", "")
          .description("PEM file with the certificate's private key in PKCS #8.");

  public static final Setting<List<String>> ALLOWED_NAMES =
      Setting.list("security.cert-allowed-cn")
          .description(
              "Common names of the certificates that may connect. If empty, every certificate that"
                  + " the CA has signed may connect.");

  public static final Setting<List<String>> MEMBER_NAMES =
      Setting.list("security.cert-member-cn")
          .description(
              "Common names of the cluster's nodes. If empty, the common name of this node's"
                  + " certificate is used.");

  public static final Setting<List<String>> ADMINISTRATOR_NAMES =
      Setting.list("security.cert-administrator-cn")
          .description("Common names of administrators. If empty, only nodes have that role.");

  public static final Setting<List<String>> MONITOR_NAMES =
      Setting.list("security.cert-monitor-cn")
          .description("Common names that may only read metrics and status.");
  public static final Setting<Boolean> CERT_OPTIONAL =
      Setting.flag("security.cert-optional", false)
          .description("Accept connections without a client certificate, with the role client.");

  public static final Setting<List<String>> CLIENT_PERMISSIONS =
      Setting.list("security.client-permissions")
          .matching(
              "any of " + Effect.permissions(), names -> Effect.permissions().containsAll(names))
          .description(
              "Destructive calls that the role client may use. By default they require the role"
                  + " administrator. Has no effect without TLS.");

  public static final Setting<Boolean> INSECURE =
      Setting.flag("security.insecure", false)
          .description(
              "Allow listening without TLS on an address that other machines can reach. Every"
                  + " process that can connect can then read and change all data.");

  public static final Setting<List<String>> HTTP_HOSTS =
      Setting.list("security.http-hosts")
          .description(
              "Host names under which the dashboard and the HTTP API are served without TLS, besides"
                  + " IP addresses, `localhost` and the node's own host. Other names are rejected to"
                  + " prevent DNS rebinding.");

  private TlsSettings() {}

  /** Declares the path of the CA certificate. */
  public static Setting<String> caPath(String key) {
    return Setting.string(key, "")
        .description(
            "PEM file with the certificates of the cluster's CA. Enables TLS on every connection."
                + " Certificate files are reloaded when they change.");
  }

  /**
   * Reads the settings.
   *
   * @throws IllegalArgumentException if they contradict each other
   */
  public static SecurityOptions read(Configuration values, Setting<String> caPath) {
    return new SecurityOptions(
        values.get(caPath),
        values.get(CERT_PATH),
        values.get(KEY_PATH),
        new CertificateNames(
            values.get(ALLOWED_NAMES),
            values.get(MEMBER_NAMES),
            values.get(ADMINISTRATOR_NAMES),
            values.get(MONITOR_NAMES),
            !values.get(CERT_OPTIONAL),
            values.get(CLIENT_PERMISSIONS).stream().map(Effect::parse).toList()),
        values.get(INSECURE),
        values.get(HTTP_HOSTS));
  }

  /**
   * Returns the configuration with its TLS settings set to {@code options}. This is the inverse of
   * {@link #read}.
   */
  public static Configuration write(
      Configuration values, Setting<String> caPath, SecurityOptions options) {
    if (read(values, caPath).equals(options)) {
      return values;
    }
    // If the options list no client permissions, keep the configured permissions.
    List<String> permissions =
        options.names().clientPermissions().stream().map(Effect::toString).toList();
    return values
        .with(caPath, options.caPath())
        .with(CERT_PATH, options.certPath())
        .with(KEY_PATH, options.keyPath())
        .with(ALLOWED_NAMES, options.names().allowed())
        .with(MEMBER_NAMES, options.names().members())
        .with(ADMINISTRATOR_NAMES, options.names().administrators())
        .with(MONITOR_NAMES, options.names().monitors())
        .with(CERT_OPTIONAL, !options.names().required())
        .with(
            CLIENT_PERMISSIONS,
            permissions.isEmpty() ? values.get(CLIENT_PERMISSIONS) : permissions)
        .with(INSECURE, options.insecure());
  }
}
