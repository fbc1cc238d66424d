// Fetches and parses responses in a worker, so that large ones do not block the page.
import { columns } from "./range.js";

/** @type {Map<number, AbortController>} */
const running = new Map();

addEventListener("message", async ({ data: message }) => {
  if (message.cancel) {
    running.get(message.id)?.abort();
    return;
  }
  const { id, url, body, headers, grid } = message;
  const controller = new AbortController();
  running.set(id, controller);
  try {
    const begun = performance.now();
    const response = await fetch(url, {
      method: "POST",
      headers: { ...headers, "Content-Type": "application/x-www-form-urlencoded" },
      body,
      signal: controller.signal,
    });
    if (!response.ok) {
      postMessage({ id, status: response.status, text: await response.text() });
      return;
    }
    const answer = await response.json();
    const frame = {
      ...grid,
      ...columns(answer.data, grid),
      warnings: [...(answer.warnings ?? []), ...(answer.infos ?? [])],
      samplesRead: answer.data.stats?.samples?.samplesRead ?? 0,
      seconds: answer.data.stats?.timings?.execTotalTime ?? (performance.now() - begun) / 1000,
    };
    postMessage({ id, frame }, { transfer: [frame.values.buffer] });
  } catch (error) {
    postMessage({ id, failure: controller.signal.aborted ? "cancelled" : String(error) });
  } finally {
    running.delete(id);
  }
});
