/** Runs one piece of work at a time; a new one cancels the one before. */
export function latest() {
  let running = new AbortController();
  let [known, begun] = ["", 0];
  return {
    /**
     * @param {unknown} subject The work runs only if `subject` has changed or the last result is too old.
     * @param {number} seconds The maximum age of the last result.
     * @param {(signal: AbortSignal, isNew: boolean) => Promise<void>} work
     * @param {(message: string) => void} fail
     */
    run(subject, seconds, work, fail) {
      const isNew = JSON.stringify(subject) !== known;
      if (!isNew && Date.now() - begun < seconds * 1000) return;
      running.abort();
      const { signal } = running = new AbortController();
      // Slow work must not be cancelled by its own repetition.
      [known, begun] = [JSON.stringify(subject), Infinity];
      work(signal, isNew).catch((error) => signal.aborted || fail(error.message)).finally(() => {
        if (!signal.aborted) begun = Date.now();
      });
    },
    stop() {
      running.abort();
      known = "";
    },
  };
}
