package com.example.prices;

interface Feed {

    String status();

    void disconnect();

}
