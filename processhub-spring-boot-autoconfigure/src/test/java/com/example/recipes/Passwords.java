package com.example.recipes;

import io.processhub.ChildRecord;
import io.processhub.ProcessHubTemplate;

record Passwords(ProcessHubTemplate hub) {

    void rotate() {
        for (ChildRecord child : hub.children()) {
            if (child.spec().type().equals("feed") && !child.isPaused() && !child.isPending()) {
                hub.restart(child.key().value());
            }
        }
    }

}
