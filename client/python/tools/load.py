"""The benchmark's load driver. It reads one round per line of standard input, and prints its results.

It uses only the SDK's public API, with default options apart from `coalesce`.
"""

import asyncio
import json
import math
import random
import sys
import time

import holdfast


def percentile_ms(sorted_seconds: list[float], fraction: float) -> float:
    return sorted_seconds[math.ceil(fraction * len(sorted_seconds)) - 1] * 1000 if sorted_seconds else 0.0


async def run_round(
    client: holdfast.AsyncClient, callers: int, seconds: float, rows: int
) -> dict[str, float]:
    counts = {"ok": 0, "refused": 0, "broken": 0}
    latencies: list[float] = []

    async def reserve_until(end: float) -> None:
        while (sent_at := time.perf_counter()) < end:
            try:
                await client.reserve(
                    "BENCH", f"ITEM-{random.randrange(rows)}", {"qty": 1, "ttlSeconds": 3600}
                )
                counts["ok"] += 1
            except holdfast.RefusedError:
                counts["refused"] += 1
            except Exception as error:
                if not counts["broken"]:
                    print(f"a reservation failed: {error!r}", file=sys.stderr)
                counts["broken"] += 1
            latencies.append(time.perf_counter() - sent_at)

    start = time.perf_counter()
    await asyncio.gather(*(reserve_until(start + seconds) for _ in range(callers)))
    elapsed = time.perf_counter() - start
    latencies.sort()
    p50, p99 = percentile_ms(latencies, 0.5), percentile_ms(latencies, 0.99)
    return {**counts, "seconds": elapsed, "p50Ms": p50, "p99Ms": p99}


async def main() -> None:
    async with (
        holdfast.AsyncClient.from_env(coalesce=False) as plain,
        holdfast.AsyncClient.from_env() as coalescing,
    ):
        while line := await asyncio.to_thread(sys.stdin.readline):
            load = json.loads(line)
            client = coalescing if load["coalesce"] else plain
            result = await run_round(client, load["callers"], load["seconds"], load["rows"])
            print(json.dumps(result, separators=(",", ":")), flush=True)


if __name__ == "__main__":
    asyncio.run(main())
