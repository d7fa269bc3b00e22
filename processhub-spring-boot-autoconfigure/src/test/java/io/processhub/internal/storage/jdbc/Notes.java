package io.processhub.internal.storage.jdbc;

import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;

/** Child types that store one text: durable or not, and as a child or an entity. */
public final class Notes {

    private Notes() {
    }

    public interface NoteApi {

        String read();

        void save(String text);

        void checkpoint(String text);

    }

    abstract static class Note implements NoteApi, Handover<String> {

        private final ChildContext<Void> child;

        private volatile String text = "";

        Note(ChildContext<Void> child) {
            this.child = child;
        }

        @Override
        public String read() {
            return this.text;
        }

        @Override
        public void save(String text) {
            this.text = text;
            this.child.save(text);
        }

        @Override
        public void checkpoint(String text) {
            this.text = text;
            this.child.checkpoint(text);
        }

        @Override
        public String exportState() {
            return this.text;
        }

        @Override
        public void importState(String state) {
            this.text = state;
        }

    }

    @HubProcess("note")
    public static class DurableNote extends Note {

        DurableNote(ChildContext<Void> child) {
            super(child);
        }

    }

    @HubProcess(value = "draft", durable = false)
    public static class Draft extends Note {

        Draft(ChildContext<Void> child) {
            super(child);
        }

    }

    @HubProcess(value = "page", idleTimeout = "10m")
    public static class Page extends Note {

        Page(ChildContext<Void> child) {
            super(child);
        }

    }

}
