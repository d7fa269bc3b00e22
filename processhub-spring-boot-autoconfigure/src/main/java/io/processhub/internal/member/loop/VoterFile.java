package io.processhub.internal.member.loop;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import io.processhub.MemberId;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A temporary file that names the members at one address of this machine that have not
 * begun to leave. A member that finds its predecessor there knows that it crashed, and
 * that the other voters cannot continue without it. Without the file, the member only
 * waits longer.
 */
public final class VoterFile {

    private static final Logger log = EscapingLogger.of(VoterFile.class);

    private static final int MAX_MEMBERS = 16;

    private final MemberId self;

    private final @Nullable Path file;

    public VoterFile(String hubId, MemberId self, boolean enabled) {
        this.self = self;
        UUID name = UUID.nameUUIDFromBytes((hubId + " " + self.address()).getBytes(StandardCharsets.UTF_8));
        this.file = enabled ? Path.of(System.getProperty("java.io.tmpdir"), "processhub-" + name + ".voters") : null;
    }

    /** Add this member, and return the earlier ones. */
    public List<MemberId> register() {
        if (this.file == null) {
            return List.of();
        }
        try {
            List<String> earlier = Files.exists(this.file) ? Files.readAllLines(this.file) : List.of();
            Path next = Files.createTempFile("processhub-", ".voters");
            Files.write(next,
                    Stream.concat(Stream.of(this.self.value()), earlier.stream()).limit(MAX_MEMBERS).toList());
            Files.move(next, this.file, StandardCopyOption.ATOMIC_MOVE);
            return earlier.stream().map(MemberId::new).toList();
        }
        catch (IOException | IllegalArgumentException ex) {
            log.debug("Failed to update {}.", this.file, ex);
            return List.of();
        }
    }

    /** Delete the file before this member begins to leave. */
    void delete() {
        try {
            if (this.file != null) {
                Files.deleteIfExists(this.file);
            }
        }
        catch (IOException ex) {
            log.debug("Failed to delete {}.", this.file, ex);
        }
    }

}
