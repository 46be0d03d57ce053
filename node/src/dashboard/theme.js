// The theme: the system's, unless another one is chosen and remembered.

import { themes } from "../../../client/web/shared/messages/messages-session.js";

const CHOICES = ["system", "light", "dark"];
const KEY = "holdfast-theme";

function remembered() {
  try {
    const found = localStorage.getItem(KEY);
    return CHOICES.includes(found) ? found : "system";
  } catch {
    return "system";
  }
}

function apply(button, choice) {
  if (choice === "system") delete document.documentElement.dataset.theme;
  else document.documentElement.dataset.theme = choice;
  button.textContent = themes[choice]();
}

/** Lets a button go through the choices. */
export function startTheme(button) {
  let choice = remembered();
  apply(button, choice);
  button.addEventListener("click", () => {
    choice = CHOICES[(CHOICES.indexOf(choice) + 1) % CHOICES.length];
    apply(button, choice);
    try {
      localStorage.setItem(KEY, choice);
    } catch {
      // A browser that keeps nothing shows the choice until the page is left.
    }
  });
}
