package io.dkron.core.task;

import io.dkron.core.text.Digests;
import io.dkron.core.time.Nanos;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;

/**
 * The names of the records of one job's tasks. Keys are escaped and partitions hashed, since stores limit length and characters.
 *
 * @param folder stands for the job's uid, and ends with a slash
 */
public record TaskNames(String folder) {
    private static final int HASH_BYTES = 16;
    private static final int MAX_ESCAPED = 64;

    public static TaskNames of(String jobUid) {
        return new TaskNames(hash(jobUid) + "/");
    }

    /** Of the job's {@link TaskTotals}. */
    public String totals() {
        return folder.substring(0, folder.length() - 1);
    }

    /** Keys that count up stay neighbours, so that a commit of many tasks rewrites few pages of the store. */
    public String task(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        char[] name = new char[MAX_ESCAPED + 3];
        int length = 0;
        for (int i = 0; i < bytes.length && length <= MAX_ESCAPED; i++) {
            byte each = bytes[i];
            if (each > 0 && Character.isLetterOrDigit(each)) {
                name[length++] = (char) each;
            } else {
                name[length++] = '-';
                name[length++] = HexFormat.of().toHighHexDigit(each);
                name[length++] = HexFormat.of().toLowHexDigit(each);
            }
        }
        return folder + (length <= MAX_ESCAPED ? new String(name, 0, length) : "-h" + hash(key));
    }

    /** What the records of the items of this run of a step begin with. */
    public String items(long group) {
        return folder + HexFormat.of().toHexDigits(group) + "/";
    }

    public String item(long group, int index) {
        return items(group) + HexFormat.of().toHexDigits((short) index);
    }

    public String payload(long sequence) {
        return folder + HexFormat.of().toHexDigits(sequence);
    }

    /** Of the record that names the task whose turn it is. */
    public String partition(TaskIndexEntry entry) {
        return folder + HexFormat.of().toHexDigits(entry.epoch()) + "-" + hash(entry.partition());
    }

    /** What the index entries of this state begin with. Of scheduled tasks, those of earlier epochs come first. */
    public String index(TaskState state) {
        return folder + state.text() + "/";
    }

    /** The scheduled tasks by due time, except for those that wait for their partition. */
    public String due(int epoch) {
        return scheduled(epoch) + "due/";
    }

    /** The due tasks that wait for the partition of this one, in their order. */
    public String parked(TaskIndexEntry entry) {
        return scheduled(entry.epoch()) + "parked/" + hash(entry.partition()) + "-";
    }

    /** The {@linkplain #parked parked} tasks of all partitions once more, by due time, so that the oldest can be found. */
    public String blocked(int epoch) {
        return folder + "blocked/" + HexFormat.of().toHexDigits(epoch) + "/";
    }

    private String scheduled(int epoch) {
        return index(TaskState.SCHEDULED) + HexFormat.of().toHexDigits(epoch) + "/";
    }

    /** The entry's name within its part of the index: by time, and then in the order of arrival. */
    public static String position(TaskIndexEntry entry) {
        return HexFormat.of().toHexDigits(Nanos.of(entry.time()))
                + HexFormat.of().toHexDigits(entry.sequence());
    }

    /** Sorts after the {@link #position} of each entry up to this time, and before all later ones. */
    public static String positionAfter(Instant time) {
        return HexFormat.of().toHexDigits(Nanos.of(time) + 1);
    }

    private static String hash(String text) {
        return Digests.hex(text.getBytes(StandardCharsets.UTF_8), HASH_BYTES);
    }
}
