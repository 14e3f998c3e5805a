/**
 * Declares every setting of a store. {@link io.arrowraft.server.settings.StoreSettings} lists the
 * classes that hold the declarations.
 *
 * <p>To add a setting, declare it in one of these classes and read it in the {@code from} method of
 * the record that the component receives, such as {@code RegionConfig}. For an online setting, also
 * apply it in {@code OnlineConfig}. Validation, {@code /config} and the template need no change.
 *
 * <p>This package depends on no other package of the store.
 */
package io.arrowraft.server.settings;
