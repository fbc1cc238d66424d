import { fill, h } from "../frame/elements.js";

/**
 * A progress indicator: a thin bar after a moment, then the elapsed seconds and *Cancel*.
 * @param {() => void} cancel
 */
export function progress(cancel) {
  const bar = h("div.bar", { hidden: true });
  const text = h("span.running", { role: "status" });
  /** @type {ReturnType<typeof setTimeout>[]} */
  let timers = [];
  let begun = 0;

  const seconds = h("span.grey");
  const button = h("button.plain", { type: "button", click: cancel }, "Cancel");

  function stop() {
    timers.forEach(clearTimeout);
    timers = [];
    bar.hidden = true;
    fill(text);
  }

  return {
    bar,
    text,
    start() {
      stop();
      begun = performance.now();
      const count = () => {
        seconds.textContent = `${Math.round((performance.now() - begun) / 1000)} s`;
      };
      timers = [
        setTimeout(() => bar.hidden = false, 300),
        setTimeout(() => {
          count();
          fill(text, seconds, button);
          timers.push(setInterval(count, 1000));
        }, 1000),
      ];
    },
    stop,
  };
}
