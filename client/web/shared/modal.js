// @ts-check
// The behaviour of every dialog: the operator's questions, the store view's sheets and the back office's forms.

/**
 * Adds a dialog to the page until it closes. Escape does not close it while it `isBusy`.
 * @param {HTMLDialogElement} dialog
 * @param {{ isBusy: () => boolean, onClose: () => void }} handlers
 */
export function showModal(dialog, { isBusy, onClose }) {
  dialog.addEventListener("cancel", (event) => {
    if (isBusy()) event.preventDefault();
  });
  // The second half of a double click must not confirm what the first half opened or asked.
  dialog.addEventListener("click", (event) => {
    if (event.detail > 1 && event.target instanceof HTMLButtonElement) event.preventDefault();
  });
  dialog.addEventListener("close", () => {
    dialog.remove();
    onClose();
  });
  document.body.append(dialog);
  dialog.showModal();
}
