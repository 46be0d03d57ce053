// @ts-check
// The messages about the device: its user, storage, camera and enrolment.

import { messages } from "../../shared/locale.js";

export const text = messages({
  name: { en: "Name", es: "Nombre", pt: "Nome" },
  yourName: { en: "Your name", es: "Su nombre", pt: "Seu nome" },
  whoIsWorking: { en: "Who is working?", es: "¿Quién está trabajando?", pt: "Quem está trabalhando?" },
  thisDevice: { en: "This device", es: "Este dispositivo", pt: "Este dispositivo" },
  save: { en: "Save", es: "Guardar", pt: "Salvar" },
  look: { en: "Look", es: "Ver", pt: "Ver" },
  nameHint: {
    en: "The history shows it beside what you enter in the next {hours} hours. Clear it when your shift ends.",
    es: "El historial lo muestra junto a lo que ingrese en las próximas {hours} horas. Bórrelo al terminar su turno.",
    pt: "O histórico o mostra ao lado do que você registrar nas próximas {hours} horas. Apague-o no fim do turno.",
  },
  conflictCount: {
    en: { one: "{count} change was saved with a conflict.", other: "{count} changes were saved with a conflict." },
    es: { one: "{count} cambio se guardó con un conflicto.", other: "{count} cambios se guardaron con un conflicto." },
    pt: { one: "{count} alteração foi salva com conflito.", other: "{count} alterações foram salvas com conflito." },
  },
  notPersistent: {
    en: "Storage is not persistent: the browser may erase unsent changes. Install this page from its menu.",
    es: "El almacenamiento no es persistente: el navegador puede borrar cambios sin enviar. Instale esta página desde su menú.",
    pt: "O armazenamento não é persistente: o navegador pode apagar alterações não enviadas. Instale esta página pelo menu dele.",
  },
  notPersistentOverHttp: {
    en: "Storage is not persistent: the browser may erase unsent changes. Ask for an https address.",
    es: "El almacenamiento no es persistente: el navegador puede borrar cambios sin enviar. Pida una dirección https.",
    pt: "O armazenamento não é persistente: o navegador pode apagar alterações não enviadas. Peça um endereço https.",
  },
  cameraNeedsHttps: {
    en: "The camera needs an address that starts with https. Ask your administrator.",
    es: "La cámara necesita una dirección que empiece con https. Consulte a su administrador.",
    pt: "A câmera precisa de um endereço que comece com https. Fale com o administrador.",
  },
  cameraNotAllowed: {
    en: "The camera is not allowed. Allow it in the browser's settings for this site.",
    es: "La cámara no está permitida. Permítala en la configuración del navegador para este sitio.",
    pt: "A câmera não está permitida. Permita-a nas configurações do navegador para este site.",
  },
  noCamera: { en: "This device has no camera.", es: "Este dispositivo no tiene cámara.", pt: "Este dispositivo não tem câmera." },
  cameraBusy: {
    en: "The camera cannot be started. Close other apps that use it.",
    es: "No se puede iniciar la cámara. Cierre otras aplicaciones que la usen.",
    pt: "Não foi possível iniciar a câmera. Feche outros aplicativos que a usem.",
  },
  noDecoder: {
    en: "The barcode reader cannot be loaded. Check the connection.",
    es: "No se puede cargar el lector de códigos. Revise la conexión.",
    pt: "Não foi possível carregar o leitor de códigos. Verifique a conexão.",
  },
  cameraPicture: { en: "Camera picture", es: "Imagen de la cámara", pt: "Imagem da câmera" },
  scanWithCamera: { en: "Scan with the camera", es: "Escanear con la cámara", pt: "Escanear com a câmera" },
  enrolling: { en: "Enrolling this device", es: "Registrando este dispositivo", pt: "Cadastrando este dispositivo" },
  moment: { en: "One moment…", es: "Un momento…", pt: "Um momento…" },
  badCode: {
    en: "This code has been used, has expired or is incomplete. A code works once, for 15 minutes.",
    es: "Este código ya se usó, venció o está incompleto. Un código sirve una vez, durante 15 minutos.",
    pt: "Este código já foi usado, expirou ou está incompleto. Um código vale uma vez, por 15 minutos.",
  },
  noStorage: {
    en: "This browser does not let the page store anything. Allow site data, and leave private browsing.",
    es: "Este navegador no permite que la página guarde datos. Permita los datos del sitio y salga de la navegación privada.",
    pt: "Este navegador não deixa a página salvar dados. Permita os dados do site e saia da navegação anônima.",
  },
  backToStore: { en: "Back to the store", es: "Volver a la tienda", pt: "Voltar à loja" },
  notEnrolled: { en: "This device was not enrolled", es: "Este dispositivo no se registró", pt: "Este dispositivo não foi cadastrado" },
  askForNewCode: {
    en: "Ask an administrator for a new one.",
    es: "Pida un código nuevo a un administrador.",
    pt: "Peça um novo código a um administrador.",
  },
  keepsTrying: {
    en: "There is no connection yet. This page keeps trying.",
    es: "Todavía no hay conexión. Esta página sigue intentando.",
    pt: "Ainda não há conexão. Esta página continua tentando.",
  },
  notACode: {
    en: "That is not an enrolment code. It starts with hfe_.",
    es: "Eso no es un código de registro. Debe empezar con hfe_.",
    pt: "Isso não é um código de cadastro. Ele começa com hfe_.",
  },
  scanCode: {
    en: "Scan the QR code, or paste its link",
    es: "Escanee el código QR o pegue su enlace",
    pt: "Escaneie o código QR ou cole o link",
  },
  enrol: { en: "Enrol", es: "Registrar", pt: "Cadastrar" },
  enrolTitle: { en: "Enrol this device", es: "Registrar este dispositivo", pt: "Cadastrar este dispositivo" },
  askForCode: {
    en: "Ask an administrator for this device's QR code.",
    es: "Pida a un administrador el código QR de este dispositivo.",
    pt: "Peça a um administrador o código QR deste dispositivo.",
  },
  signIn: { en: "Sign in with a key", es: "Iniciar sesión con una clave", pt: "Entrar com uma chave" },
  revokedTitle: {
    en: "This device is no longer enrolled",
    es: "Este dispositivo ya no está registrado",
    pt: "Este dispositivo não está mais cadastrado",
  },
  revoked: {
    en: "The key of {name} was revoked, and the store's data has been removed from this device. Ask an administrator for a new QR code.",
    es: "La clave de {name} fue revocada y los datos de la tienda se borraron de este dispositivo. Pida un nuevo código QR a un administrador.",
    pt: "A chave de {name} foi revogada e os dados da loja foram apagados deste dispositivo. Peça um novo código QR a um administrador.",
  },
  unsent: {
    en: {
      one: "{count} change is not sent yet, and will be once this device is enrolled again for the same store.",
      other: "{count} changes are not sent yet, and will be once this device is enrolled again for the same store.",
    },
    es: {
      one: "{count} cambio pendiente se enviará cuando este dispositivo se registre de nuevo en la misma tienda.",
      other: "{count} cambios pendientes se enviarán cuando este dispositivo se registre de nuevo en la misma tienda.",
    },
    pt: {
      one: "{count} alteração pendente será enviada quando este dispositivo for cadastrado de novo na mesma loja.",
      other: "{count} alterações pendentes serão enviadas quando este dispositivo for cadastrado de novo na mesma loja.",
    },
  },
});
