package io.holdfast.internal;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs application code without waking a thread for each task, since one response completes many calls at once. Any task may block,
 * so whenever one is queued, a worker that is not running a task is on its way to the queue.
 */
final class Callbacks implements Executor {
  private final Executor workers;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isWorkerComing = new AtomicBoolean();

  /** {@code workers} must have no limit on its threads. */
  Callbacks(Executor workers) {
    this.workers = workers;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    summonWorker();
  }

  private void summonWorker() {
    if (!tasks.isEmpty() && !isWorkerComing.getAndSet(true)) {
      workers.execute(this::drain);
    }
  }

  private void drain() {
    isWorkerComing.set(false);
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      summonWorker();
      // An interrupt that one task leaves behind must not reach the next.
      Thread.interrupted();
      task.run();
    }
  }
}
