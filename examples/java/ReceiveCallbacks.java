import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Receives callbacks and verifies their signatures. It needs only the JDK, version 11 or later. */
public class ReceiveCallbacks {
    private static final long TOLERANCE_SECONDS = 300;
    private static final int MAX_BODY_BYTES = 16 * 1024 * 1024;

    /**
     * Checks the headers webhook-id, webhook-timestamp and webhook-signature against the raw body.
     * In Spring, declare the body as {@code @RequestBody byte[]}.
     */
    static boolean verify(String secret, String id, String timestamp, String signatures, byte[] body) {
        if (id == null || timestamp == null || signatures == null || !timestamp.matches("[0-9]{1,12}")) {
            return false;
        }
        // An old timestamp may be a replay.
        if (Math.abs(Instant.now().getEpochSecond() - Long.parseLong(timestamp)) > TOLERANCE_SECONDS) {
            return false;
        }
        byte[] key = Base64.getDecoder().decode(secret.replaceFirst("^whsec_", ""));
        byte[] expected;
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            mac.update((id + "." + timestamp + ".").getBytes(UTF_8));
            expected = ("v1," + Base64.getEncoder().encodeToString(mac.doFinal(body))).getBytes(UTF_8);
        } catch (GeneralSecurityException error) {
            throw new IllegalStateException(error);
        }
        // While the secret is being rotated, there is one signature for each secret.
        return Arrays.stream(signatures.split(" "))
                .anyMatch(signature -> MessageDigest.isEqual(expected, signature.getBytes(UTF_8)));
    }

    public static void main(String[] args) throws IOException {
        String secret = System.getenv("YUNLING_WEBHOOK_SECRET");
        if (secret == null) {
            throw new IllegalStateException("Set YUNLING_WEBHOOK_SECRET to the application's signing secret.");
        }
        int port = Integer.parseInt(System.getenv().getOrDefault("PORT", "9000"));
        var out = new PrintStream(System.out, true, UTF_8);
        var server = HttpServer.create(new InetSocketAddress(port), 0);
        server.createContext("/", exchange -> {
            var headers = exchange.getRequestHeaders();
            byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES);
            boolean valid = verify(
                    secret,
                    headers.getFirst("webhook-id"),
                    headers.getFirst("webhook-timestamp"),
                    headers.getFirst("webhook-signature"),
                    body);
            if (valid) {
                // A callback can arrive twice. Store its webhook-id and ignore repeats.
                out.println(new String(body, UTF_8));
            }
            exchange.sendResponseHeaders(valid ? 204 : 401, -1);
            exchange.close();
        });
        server.start();
        out.println("listening on port " + server.getAddress().getPort());
    }
}
