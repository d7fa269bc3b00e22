package io.processhub.generated;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A file to which all members append what they do. Unlike the database, it also records
 * attempts that are rolled back.
 */
final class Journal {

    enum Kind {

        /** A method has begun, thrown or returned. The subject is the ID of its work. */
        BEGAN, THREW, RETURNED,

        /** A receiver has postponed its message, or has begun to hang. */
        POSTPONED,

        /** The test no longer needs a method to wait for its cancellation. */
        RELEASED,

        /** The test has left work for the schedule that the subject names. */
        QUEUED,

        /** A scheduled time has run. */
        SCHEDULED,

        /** A watch has received a state. */
        WATCHED,

        /** A hook has received the event that it waits for. */
        HOOKED,

        /** The hub has published the kind of incident that the subject names. */
        INCIDENT,

        /** The hub has logged a warning, or published an event about a failure. */
        DISTURBED

    }

    record Entry(Instant time, Kind kind, String subject, String detail) {
    }

    private final Path file;

    private final List<Entry> entries = new ArrayList<>();

    private final Map<String, List<Entry>> bySubject = new HashMap<>();

    private long position;

    Journal(Path file) {
        this.file = file;
    }

    void add(Kind kind, String subject, Object detail) {
        String line = Instant.now() + "\t" + kind + "\t" + subject + "\t" + detail.toString().replace('\n', ' ');
        // Unlike a channel, a stream also works on an interrupted thread.
        try (FileOutputStream out = new FileOutputStream(this.file.toFile(), true)) {
            out.write((line + "\n").getBytes(StandardCharsets.ISO_8859_1));
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    synchronized List<Entry> find(Kind kind, String subject) {
        readNewEntries();
        return this.bySubject.getOrDefault(subject, List.of())
            .stream()
            .filter((entry) -> entry.kind() == kind)
            .toList();
    }

    synchronized List<Entry> find(Kind... kinds) {
        readNewEntries();
        Set<Kind> wanted = EnumSet.copyOf(List.of(kinds));
        return this.entries.stream().filter((entry) -> wanted.contains(entry.kind())).toList();
    }

    private void readNewEntries() {
        if (this.file.toFile().length() == this.position) {
            return;
        }
        try (RandomAccessFile in = new RandomAccessFile(this.file.toFile(), "r")) {
            byte[] added = new byte[(int) (in.length() - this.position)];
            in.seek(this.position);
            in.readFully(added);
            String text = new String(added, StandardCharsets.ISO_8859_1);
            String complete = text.substring(0, text.lastIndexOf('\n') + 1);
            this.position += complete.length();
            complete.lines().map((line) -> line.split("\t", 4)).forEach((fields) -> {
                Entry entry = new Entry(Instant.parse(fields[0]), Kind.valueOf(fields[1]), fields[2], fields[3]);
                this.entries.add(entry);
                this.bySubject.computeIfAbsent(entry.subject(), (_) -> new ArrayList<>()).add(entry);
            });
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

}
