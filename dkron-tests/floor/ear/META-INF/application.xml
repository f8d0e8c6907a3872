<?xml version="1.0" encoding="UTF-8"?>
<application xmlns="https://jakarta.ee/xml/ns/jakartaee" version="11">
    <module>
        <web>
            <web-uri>rest.war</web-uri>
            <context-root>/</context-root>
        </web>
    </module>
    <module>
        <web>
            <web-uri>ui.war</web-uri>
            <context-root>/ui</context-root>
        </web>
    </module>
</application>
