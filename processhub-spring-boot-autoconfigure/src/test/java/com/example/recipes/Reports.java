package com.example.recipes;

import java.time.Instant;

interface Reports {

    void send(String id, Instant scheduledTime);

}
