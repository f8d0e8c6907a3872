// Keeps the keyboard's place while a part of the page is built again.

/** Call it before the change. Afterwards the element with the same `data-focus` has the focus. */
export function keepFocus() {
    const focused = document.activeElement;
    const key = focused?.getAttribute('data-focus');
    queueMicrotask(() => {
        if (key && !focused?.isConnected) {
            /** @type {HTMLElement|null} */ (document.querySelector(`[data-focus="${CSS.escape(key)}"]`))?.focus({ preventScroll: true });
        }
    });
}
