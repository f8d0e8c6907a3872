package io.dkron.tests.workers;

import io.dkron.tests.support.LoginServer;
import io.dkron.tests.support.PythonWorker;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(LoginServer.ONE_AT_A_TIME)
class PythonWorkerIT extends WorkerCases {
    PythonWorkerIT() {
        super("py-cases");
    }

    @Override
    Process launch(Map<String, String> environment, Path gate, Path log) {
        return PythonWorker.start("cases.py", gate, environment, log);
    }
}
