import { BatchAbortedError, type BatchCommand, type Client } from "holdfast-sdk";

export interface Step {
  command: BatchCommand;
  /** The commands that replace this one, by the code with which Holdfast refuses it. */
  fallbacks?: Record<string, BatchCommand[]>;
  /** Queues the command for later, if Holdfast refuses it for lack of stock. */
  postpone?: () => Promise<void>;
}

/** Applies the steps atomically. A refusal that has a fallback does not block the rest of the batch. */
export async function apply(client: Client, steps: Step[]): Promise<void> {
  if (steps.length === 0) return;
  try {
    await client.batchAtomic(steps.map(({ command }) => command));
  } catch (error) {
    if (!(error instanceof BatchAbortedError)) throw error;
    const { index = -1, code = "" } = error.failures[0] ?? {};
    const step = steps[index];
    if (step?.postpone && code === "insufficient_stock") {
      await step.postpone();
      return apply(client, steps.toSpliced(index, 1));
    }
    const fallback = step?.fallbacks?.[code];
    if (!fallback) throw error;
    const replacements = fallback.map((command) =>
      command === step.command ? { ...step, fallbacks: {} } : { command },
    );
    await apply(client, steps.toSpliced(index, 1, ...replacements));
  }
}
