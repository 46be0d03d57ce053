// @ts-check
// Signing in and out, and the theme. The cluster page shares these controls with the store view.

import { messages } from "../locale.js";

export const text = messages({
  signIn: { en: "Sign in", es: "Iniciar sesión", pt: "Entrar" },
  signOut: { en: "Sign out", es: "Cerrar sesión", pt: "Sair" },
  keyExpired: { en: "The key is not good any more.", es: "La clave ya no es válida.", pt: "A chave não é mais válida." },
  signedOut: { en: "You have signed out.", es: "Cerró la sesión.", pt: "Você saiu." },
  signDeviceOut: { en: "Sign this device out", es: "Cerrar la sesión de este dispositivo", pt: "Desconectar este dispositivo" },
  needsEnrolment: {
    en: "This device will need a new enrolment code. Changes that are still waiting stay on it, and are sent once it is enrolled again.",
    es: "Este dispositivo necesitará un nuevo código de registro. Los cambios pendientes se conservan y se envían cuando vuelva a registrarse.",
    pt: "Este dispositivo precisará de um novo código de cadastro. As alterações pendentes ficam nele e são enviadas após o novo cadastro.",
  },
  noResponse: { en: "This node does not answer", es: "El servidor no responde", pt: "O servidor não responde" },
  scoped: { en: "{caller} in {stores}", es: "{caller} en {stores}", pt: "{caller} em {stores}" },
  needsKey: {
    en: "This cluster asks who its callers are. The key stays in this tab until you sign out or close it.",
    es: "El servidor requiere una clave. Se guarda en esta pestaña hasta que cierre la sesión o la pestaña.",
    pt: "O servidor exige uma chave. Ela fica nesta aba até você sair ou fechá-la.",
  },
  whereIsKey: {
    en: "Your administrator gives you a key. On a cluster that holdfast dev up started, it is in the file .holdfast/credentials/admin-key.",
    es: "Su administrador le entrega una clave. En un clúster iniciado con holdfast dev up, está en el archivo .holdfast/credentials/admin-key.",
    pt: "Seu administrador fornece uma chave. Em um cluster iniciado com holdfast dev up, ela está no arquivo .holdfast/credentials/admin-key.",
  },
  apiKey: { en: "API key", es: "Clave de API", pt: "Chave de API" },
  malformedKey: {
    en: "A key has printable ASCII characters alone, and no spaces.",
    es: "Una clave solo tiene caracteres ASCII imprimibles, sin espacios.",
    pt: "Uma chave só tem caracteres ASCII imprimíveis, sem espaços.",
  },
  unknownKey: {
    en: "This key is not known, or not good any more.",
    es: "Esta clave no existe o ya no es válida.",
    pt: "Esta chave não existe ou não é mais válida.",
  },
  signInFirst: { en: "Sign in to see the store", es: "Inicie sesión para ver la tienda", pt: "Entre para ver a loja" },
  cancel: { en: "Cancel", es: "Cancelar", pt: "Cancelar" },
  waiting: { en: "Asking the cluster …", es: "Consultando al servidor…", pt: "Consultando o servidor…" },
});

export const themes = messages({
  system: { en: "Theme: system", es: "Tema: del sistema", pt: "Tema: do sistema" },
  light: { en: "Theme: light", es: "Tema: claro", pt: "Tema: claro" },
  dark: { en: "Theme: dark", es: "Tema: oscuro", pt: "Tema: escuro" },
});
