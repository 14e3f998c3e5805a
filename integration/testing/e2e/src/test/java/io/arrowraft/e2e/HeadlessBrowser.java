package io.arrowraft.e2e;

import io.arrowraft.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogType;

/** A headless Chromium from the PATH, which downloads nothing and contacts no other server. */
final class HeadlessBrowser implements AutoCloseable {
  private final ChromeDriver driver;

  /** Starts the browser, or skips the test if it is not installed. */
  HeadlessBrowser(Path profile) {
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(Prerequisites.executable("chromium").toFile())
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-dev-shm-usage",
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--hide-scrollbars",
                "--user-data-dir=" + profile);
    if (System.getProperty("user.name").equals("root")) {
      // Chromium does not start as root with its sandbox.
      options.addArguments("--no-sandbox");
    }
    options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(Prerequisites.executable("chromedriver").toFile())
                .build(),
            options);
    resize(800);
  }

  void open(String url) {
    driver.get(url);
  }

  /** Clicks an element, and accepts the confirmation dialog that it opens. */
  void clickAndConfirm(String selector) {
    // A refresh could replace the element between finding and clicking it.
    driver.findElement(By.id("refresh")).click();
    driver.findElement(By.cssSelector(selector)).click();
    driver.switchTo().alert().accept();
  }

  /** Returns a property of each matching element. It is read atomically, because pages refresh. */
  List<String> all(String selector, String property) {
    Object values =
        driver.executeScript(
            "return Array.from(document.querySelectorAll(arguments[0]), each => each[arguments[1]])",
            selector,
            property);
    return ((List<?>) values).stream().map(String::valueOf).toList();
  }

  String text(String selector) {
    return String.join("\n", all(selector, "innerText"));
  }

  /** Returns the warnings and errors that the console has shown since the last call. */
  List<String> consoleErrors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
        .map(Object::toString)
        .toList();
  }

  /** Saves an image of the page, or of its upper part if it is very long. */
  void screenshot(Path file) throws IOException {
    resize(Math.min(1500, Integer.parseInt(all("html", "scrollHeight").get(0))));
    Files.createDirectories(file.getParent());
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    resize(800);
  }

  private void resize(int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", 1280, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
