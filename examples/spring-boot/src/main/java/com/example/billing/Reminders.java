package com.example.billing;

import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Knows nothing of Dkron. With {@code dkron.adopt-scheduled} its method is the job {@code billing-reminders-send}. */
@Component
class Reminders {
    @Scheduled(cron = "0 * * * * *")
    void send() {
        System.out.println("sending reminders");
    }
}
