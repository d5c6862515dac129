// Playwright needs a patched Firefox, so Puppeteer drives the stock one over WebDriver BiDi.
import puppeteer from "puppeteer-core";

/** Its fake microphone sends a tone of `hz`. */
export function launchFirefox(hz) {
  return puppeteer.launch({
    browser: "firefox",
    executablePath: process.env.FIREFOX ?? "/usr/bin/firefox-esr",
    timeout: 120_000,
    extraPrefsFirefox: {
      "media.navigator.streams.fake": true,
      "media.navigator.audio.fake_frequency": hz,
      "permissions.default.microphone": 1,
      // Only a loopback candidate can reach the test server.
      "media.peerconnection.ice.loopback": true,
      // Without an output device, Web Audio never starts.
      "media.cubeb.force_mock_context": true,
      "network.dns.disabled": true,
      // Spare processes cost seconds of CPU.
      "dom.ipc.processPrelaunch.enabled": false,
    },
  });
}
