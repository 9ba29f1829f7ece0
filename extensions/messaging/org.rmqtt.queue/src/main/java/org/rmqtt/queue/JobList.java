package org.rmqtt.queue;

import org.jetbrains.annotations.Nullable;

/** Jobs that have never been delivered, in the order of their arrival. They link each other, so no operation searches or allocates. */
final class JobList implements Job.Place {
    private @Nullable Job first;
    private @Nullable Job last;
    private int size;

    void add(Job job) {
        job.state = Job.State.WAITING;
        job.line = this;
        job.previous = last;
        if (last == null) {
            first = job;
        } else {
            last.next = job;
        }
        last = job;
        size++;
    }

    @Override
    public void remove(Job job) {
        if (job.previous == null) {
            first = job.next;
        } else {
            job.previous.next = job.next;
        }
        if (job.next == null) {
            last = job.previous;
        } else {
            job.next.previous = job.previous;
        }
        job.previous = null;
        job.next = null;
        size--;
    }

    boolean contains(Job job) {
        return equals(job.line);
    }

    @Nullable
    Job first() {
        return first;
    }

    @Nullable
    Job last() {
        return last;
    }

    int size() {
        return size;
    }
}
