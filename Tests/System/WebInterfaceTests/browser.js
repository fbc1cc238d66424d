// A stand-in for the parts of a browser that graphs and requests use. Import it before any module of the page.

/** @type {{layer: string, colour: string}[]} The lines that were drawn. */
export const strokes = [];
/** @type {string[]} The bodies of the range queries that were sent. */
export const queries = [];

class FakeElement extends EventTarget {
  className = "";
  src = "http://engram.invalid/ui/main.js";
  isConnected = true;
  clientWidth = 600;
  clientHeight = 300;
  style = {};
  dataset = {};
  classList = { remove() {}, toggle() {} };
  getAttribute() {}
  setAttribute() {}
  replaceChildren() {}
  append() {}
  getContext() {
    const context = {
      strokeStyle: "",
      measureText: () => ({ width: 10 }),
      stroke: () => {
        strokes.push({ layer: this.className, colour: context.strokeStyle });
      },
    };
    return new Proxy(context, { get: (known, name) => Reflect.get(known, name) ?? (() => {}) });
  }
}

class FakeWorker extends EventTarget {
  /** @param {{id: number, body: string}} message */
  postMessage({ id, body }) {
    queries.push(body);
    this.dispatchEvent(new MessageEvent("message", { data: { id, frame: { values: Float64Array.of(1, 2) } } }));
  }
}

const globals = {
  document: {
    baseURI: "http://engram.invalid/ui/",
    documentElement: new FakeElement(),
    createElement: () => new FakeElement(),
    querySelector: () => new FakeElement(),
  },
  Node: FakeElement,
  Worker: FakeWorker,
  ResizeObserver: class {
    observe() {}
  },
  localStorage: { getItem: () => null },
  sessionStorage: { getItem: () => null },
  devicePixelRatio: 1,
  matchMedia: () => new EventTarget(),
  getComputedStyle: (/** @type {FakeElement} */ element) => element.style,
  requestAnimationFrame: (/** @type {() => void} */ paint) => paint(),
};
for (const [name, value] of Object.entries(globals)) Object.defineProperty(globalThis, name, { value });
