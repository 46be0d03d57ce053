import { BatchAbortedError, type BatchCommand, type Client } from "holdfast-sdk";

export interface Step {
  command: BatchCommand;
  /** The commands that replace this one, by the code with which Holdfast refuses it. */
  fallbacks?: Record<string, BatchCommand[]>;
}

/** Applies the steps atomically. A refusal that has a fallback does not block the rest of the batch. */
export async function apply(client: Client, steps: Step[]): Promise<void> {
  if (steps.length === 0) return;
  try {
    await client.batchAtomic(steps.map(({ command }) => command));
  } catch (error) {
    if (!(error instanceof BatchAbortedError)) throw error;
    const { index = -1, code = "" } = error.failures[0] ?? {};
    const fallback = steps[index]?.fallbacks?.[code];
    if (!fallback) throw error;
    await apply(client, steps.toSpliced(index, 1, ...fallback.map((command) => ({ command }))));
  }
}
