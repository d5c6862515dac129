import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.ClickToCallApi;
import org.openapitools.client.api.ClickToCallApi.APICreateConversationRequest;
import org.openapitools.client.api.VoiceNoticesApi;
import org.openapitools.client.api.VoiceNoticesApi.APICreateVoiceNoticeRequest;
import org.openapitools.client.model.ContentType;
import org.openapitools.client.model.NewConversation;
import org.openapitools.client.model.NoticeContent;
import org.openapitools.client.model.NoticeRequest;

/**
 * Sends a voice notification and starts a click-to-call with the client from openapi-generator.
 * Generate the client with useSingleRequestParameter=true, which adds the request builders.
 * Arguments: the number to notify, the caller and the callee.
 */
public class PlaceCalls {
    public static void main(String[] args) throws ApiException {
        String account = System.getenv("YUNLING_ACCOUNT");
        String application = System.getenv("YUNLING_APPLICATION");
        byte[] credentials = (account + ":" + System.getenv("YUNLING_TOKEN")).getBytes(StandardCharsets.UTF_8);
        String authorization = "Basic " + Base64.getEncoder().encodeToString(credentials);

        ApiClient client = new ApiClient();
        client.updateBaseUri(System.getenv("YUNLING_URL"));
        client.setRequestInterceptor(request -> request.header("Authorization", authorization));

        var notice = new NoticeRequest()
                .appid(application)
                .to(args[0])
                .times(1)
                .userdata("订单 42")
                .addContentsItem(new NoticeContent().type(ContentType.DIGITS).content("123"));
        // Reuse the idempotency key when you retry the request.
        var sent = new VoiceNoticesApi(client).createVoiceNotice(APICreateVoiceNoticeRequest.newBuilder()
                .accountSid(account)
                .noticeRequest(notice)
                .idempotencyKey(UUID.randomUUID().toString())
                .build());
        // These operations return HTTP 200 even when they fail, so always check statusCode.
        if (!sent.getStatusCode().equals("0")) {
            throw new IllegalStateException(sent.getErrorCode() + " " + sent.getErrorDetail());
        }
        System.out.println(sent.getCallid());

        var call = new NewConversation()
                .action(NewConversation.ActionEnum.CLICK2CALL)
                .caller(args[1])
                .callee(args[2])
                .maxDuration(60);
        var started = new ClickToCallApi(client).createConversation(APICreateConversationRequest.newBuilder()
                .accountSid(account)
                .applicationSid(application)
                .newConversation(call)
                .idempotencyKey(UUID.randomUUID().toString())
                .build());
        if (!started.getStatusCode().equals("00000")) {
            throw new IllegalStateException(started.getStatusCode() + " " + started.getStatusMsg());
        }
        System.out.println(started.getConversationSid());
    }
}
