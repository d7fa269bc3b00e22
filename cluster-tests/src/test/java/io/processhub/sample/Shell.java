package io.processhub.sample;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs shell scripts. */
public final class Shell {

    private Shell() {
    }

    /**
     * Run a script and return its output.
     * @throws IOException if a command fails; the message includes the output
     */
    public static String run(List<String> lines) throws IOException {
        Process shell = new ProcessBuilder("sh", "-e", "-s").redirectErrorStream(true).start();
        try (OutputStream input = shell.getOutputStream()) {
            input.write(String.join("\n", lines).concat("\n").getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = shell.onExit().join().exitValue();
        if (status != 0) {
            throw new IOException("exit code " + status + " of " + lines + ": " + output);
        }
        return output;
    }

}
