package io.dkron.core.worker;

import io.dkron.core.execution.OutputTail;
import io.dkron.core.json.ResponseBody;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** The responses to each {@link WorkerCall}. {@code docs/4-applications/workers.md} describes those that workers get. */
public sealed interface WorkerReply extends ResponseBody {

    /** A worker has left, or the run whose output was requested is unknown. */
    record Empty() implements WorkerReply {
        @Override
        public Map<String, Object> toJson() {
            return Map.of();
        }
    }

    /** @param ruling whether the worker's declarations define the application's jobs */
    record Registered(boolean ruling, List<String> problems) implements WorkerReply {
        public Registered {
            problems = List.copyOf(problems);
        }

        @Override
        public Map<String, Object> toJson() {
            return JsonObjects.of("ruling", ruling, "problems", problems);
        }
    }

    record Offer(String id, String method) {}

    /**
     * @param cancel ids of the runs that the worker must stop
     * @param deleteWorkspaces ids of the workspaces on its volume that are no longer needed
     */
    record Offered(List<Offer> offers, List<String> cancel, List<String> deleteWorkspaces) implements WorkerReply {
        public Offered {
            offers = List.copyOf(offers);
            cancel = List.copyOf(cancel);
            deleteWorkspaces = List.copyOf(deleteWorkspaces);
        }

        @Override
        public Map<String, Object> toJson() {
            List<Map<String, Object>> offered = offers.stream()
                    .map(offer -> JsonObjects.of("id", offer.id(), "method", offer.method()))
                    .toList();
            Map<String, Object> json = JsonObjects.of("offers", offered, "cancel", cancel);
            if (!deleteWorkspaces.isEmpty()) {
                json.put("delete_workspaces", deleteWorkspaces);
            }
            return json;
        }
    }

    record Claimed(List<RunGrant> granted, List<String> refused) implements WorkerReply {
        public Claimed {
            granted = List.copyOf(granted);
            refused = List.copyOf(refused);
        }

        @Override
        public Map<String, Object> toJson() {
            return JsonObjects.of(
                    "granted", granted.stream().map(RunGrant::toJson).toList(), "refused", refused);
        }
    }

    /** @param done ids of the runs about which the worker need not report again */
    record Reported(List<String> done) implements WorkerReply {
        public Reported {
            done = List.copyOf(done);
        }

        @Override
        public Map<String, Object> toJson() {
            return Map.of("done", done);
        }
    }

    /** @param nextToken for the next refill; empty if the worker must poll and claim */
    record Refilled(List<String> done, List<RunGrant> granted, String nextToken) implements WorkerReply {
        public Refilled {
            done = List.copyOf(done);
            granted = List.copyOf(granted);
        }

        @Override
        public Map<String, Object> toJson() {
            return JsonObjects.of(
                    "done",
                    done,
                    "granted",
                    granted.stream().map(RunGrant::toJson).toList(),
                    "next_token",
                    nextToken);
        }
    }

    /** The requested part of a running method's output, and its progress. */
    record Output(OutputTail output, WorkerCall.ReadOutput call, OptionalDouble progress, String message)
            implements WorkerReply {
        @Override
        public Map<String, Object> toJson() {
            long first = output.size() - output.bytes().length;
            long wanted = call.from() < 0 ? output.size() - call.limit() : call.from();
            long from = Math.min(output.size(), Math.max(first, wanted));
            int index = (int) (from - first);
            int length = Math.min(call.limit(), output.bytes().length - index);
            String bytes =
                    Base64.getEncoder().encodeToString(Arrays.copyOfRange(output.bytes(), index, index + length));
            Map<String, Object> json =
                    JsonObjects.of("first", first, "from", from, "size", output.size(), "bytes", bytes);
            progress.ifPresent(share -> json.put("progress", share));
            if (!message.isEmpty()) {
                json.put("message", message);
            }
            return json;
        }
    }

    record Applications(List<ApplicationStatus> apps) implements WorkerReply {
        public Applications {
            apps = List.copyOf(apps);
        }

        @Override
        public Map<String, Object> toJson() {
            return Map.of("apps", apps.stream().map(ApplicationStatus::toJson).toList());
        }
    }
}
