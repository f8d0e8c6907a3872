package io.dkron.jaxrs.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BodyReceiverTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong held = new AtomicLong();
    private final AtomicInteger passedOn = new AtomicInteger();
    private final Arriving in = new Arriving();
    private final HttpServletRequest http = request(in);

    /** A container's stream: to read what is not here yet is an error. */
    private static final class Arriving extends ServletInputStream {
        private final Deque<byte[]> here = new ArrayDeque<>();

        @Override
        public int read(byte[] into, int offset, int length) {
            byte[] part = here.remove();
            System.arraycopy(part, 0, into, offset, part.length);
            return part.length;
        }

        @Override
        public int read() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isReady() {
            return !here.isEmpty();
        }

        @Override
        public boolean isFinished() {
            return false;
        }

        @Override
        public void setReadListener(ReadListener listener) {
            throw new UnsupportedOperationException();
        }
    }

    private static HttpServletRequest request(ServletInputStream in) {
        Map<String, Object> attributes = new HashMap<>();
        return (HttpServletRequest) Proxy.newProxyInstance(
                BodyReceiverTest.class.getClassLoader(),
                new Class<?>[] {HttpServletRequest.class},
                (self, method, given) -> switch (method.getName()) {
                    case "getInputStream" -> in;
                    case "setAttribute" -> attributes.put((String) given[0], given[1]);
                    case "getAttribute" -> attributes.get((String) given[0]);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private BodyReceiver receiver(long limit) throws IOException {
        return new BodyReceiver(http, passedOn::incrementAndGet, Runnable::run, limit, held, nanos::get);
    }

    /** What the container does when a part has arrived. */
    private void arrives(BodyReceiver receiver, String part) {
        in.here.add(part.getBytes(StandardCharsets.US_ASCII));
        try {
            receiver.onDataAvailable();
        } catch (IOException | RuntimeException e) {
            receiver.onError(e);
        }
    }

    private ProblemType problem() {
        ApiProblem[] problem = new ApiProblem[1];
        assertThatThrownBy(() -> ReceivedBody.of(http).orElseThrow().stream().readAllBytes())
                .isInstanceOfSatisfying(ApiProblem.class, thrown -> problem[0] = thrown);
        assertThat(passedOn).hasValue(1);
        return problem[0].type();
    }

    @Test
    void theRequestIsPassedOnOnceItsWholeBodyIsHere() throws IOException {
        BodyReceiver receiver = receiver(10);
        arrives(receiver, "ab");
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        arrives(receiver, "cd");
        assertThat(passedOn).hasValue(0);
        receiver.onAllDataRead();

        assertThat(passedOn).hasValue(1);
        assertThat(ReceivedBody.of(http).orElseThrow().stream().readAllBytes())
                .isEqualTo("abcd".getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void aBodyThatIsTooLargeIsNotKept() throws IOException {
        BodyReceiver receiver = receiver(3);
        arrives(receiver, "ab");
        arrives(receiver, "cd");
        arrives(receiver, "ef");
        receiver.onAllDataRead();
        assertThat(problem()).isEqualTo(ProblemType.TOO_LARGE);
    }

    @Test
    void aBodyThatDripsIsGivenUp() throws IOException {
        BodyReceiver receiver = receiver(1_000);
        for (int i = 0; i < 6; i++) {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
            arrives(receiver, "a");
        }
        assertThat(problem()).isEqualTo(ProblemType.TOO_LATE);
    }

    @Test
    void aBodyThatBreaksOffIsNoFaultOfTheServer() throws IOException {
        BodyReceiver receiver = receiver(1_000);
        arrives(receiver, "a");
        receiver.onError(new IOException("timed out"));
        assertThat(problem()).isEqualTo(ProblemType.TOO_LATE);
    }

    @Test
    void theRequestIsNotPassedOnByTheContainersThread() throws IOException {
        List<Runnable> handedOver = new ArrayList<>();
        BodyReceiver receiver =
                new BodyReceiver(http, passedOn::incrementAndGet, handedOver::add, 1_000, held, nanos::get);
        arrives(receiver, "abcd");
        receiver.onAllDataRead();
        assertThat(passedOn).hasValue(0);

        handedOver.forEach(Runnable::run);
        assertThat(passedOn).hasValue(1);
    }

    @Test
    void nothingIsHeldForARequestThatCannotBePassedOn() throws IOException {
        BodyReceiver receiver = new BodyReceiver(
                http,
                () -> {
                    throw new IllegalStateException("completed");
                },
                Runnable::run,
                1_000,
                held,
                nanos::get);
        arrives(receiver, "abcd");
        assertThat(held).hasValue(4);
        receiver.onAllDataRead();
        assertThat(held).hasValue(0);
    }
}
