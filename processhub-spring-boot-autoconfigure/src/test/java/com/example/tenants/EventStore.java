package com.example.tenants;

interface EventStore {

    void add(String tenant, long event);

}
