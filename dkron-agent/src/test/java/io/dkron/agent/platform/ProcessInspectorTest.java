package io.dkron.agent.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ProcessInspectorTest {
    private static ProcessHandle failing(int times) {
        AtomicInteger left = new AtomicInteger(times);
        return (ProcessHandle) Proxy.newProxyInstance(
                ProcessInspectorTest.class.getClassLoader(),
                new Class<?>[] {ProcessHandle.class},
                (proxy, method, arguments) -> {
                    if (left.getAndDecrement() > 0) {
                        throw new IllegalStateException("sysctl failed");
                    }
                    return method.invoke(ProcessHandle.current(), arguments);
                });
    }

    @Test
    void aFailedQueryIsRepeated() {
        assertThat(ProcessInspector.startOf(failing(3)))
                .contains(ProcessHandle.current().info().startInstant().orElseThrow());
    }

    @Test
    void aLastingFailureFindsNothing() {
        assertThat(ProcessInspector.descendantsOf(failing(Integer.MAX_VALUE))).isEmpty();
    }
}
