apiVersion: hearth.dev/v1
kind: Package
metadata: { name: vaultwarden }
spec:
  version: 1.37.2-3
  follow: "*.*.*"
  releaseNotes: >-
    Sign-ups are closed while the app is public, unless you allow them in its configuration. Vaultwarden can also send
    email through your SMTP server once you allow that.
  title: Vaultwarden
  summary: Password manager for the whole family
  description: |
    Works with the Bitwarden apps for phones, computers and browsers. Passwords are encrypted on your devices, so the
    server never sees them.
  notes:
    - >-
      Vaultwarden requires HTTPS, so an IP address won't work. Unless you use your own domain, each device must resolve
      .local hostnames and trust Hearth's certificate.
    - >-
      Bitwarden's apps update automatically and may stop working with an outdated server. Rolling back an update sets
      aside any passwords saved since the update.
    - >-
      Anyone on your network can create an account until you disable sign-ups or make the app public. This doesn't
      give them access to anyone else's passwords.
  restoreNotes:
    - >-
      Passwords saved since then disappear from the server, and from each device when it next syncs. Export each vault
      first, and import the missing entries afterward. Anyone who has changed their master password since then needs the
      old one again.
  icon: vaultwarden
  categories: [Security]
  links:
    homepage: https://github.com/dani-garcia/vaultwarden
    source: https://github.com/dani-garcia/vaultwarden
    documentation: https://github.com/dani-garcia/vaultwarden/wiki
  mainService: vaultwarden
  mainPort: 80
  requiresHttps: true
  memory: 256Mi
  permissions:
    mail: { reason: Sends invitations and alerts about sign-ins from new devices }
  questions:
    - name: SIGNUPS_ALLOWED
      title: Allow sign-ups
      help: Turn this off once everyone in your household has an account.
      type: Boolean
      default: "true"
    - name: PUBLIC_SIGNUPS
      title: Keep sign-ups open while the app is public
      help: Anyone on the internet can then create an account.
      type: Boolean
      default: "false"
  firstSignIn:
    note: >-
      Open the HTTPS URL and choose Create account. Without your own domain, install Hearth's certificate first. Write
      down your master password: it can't be reset.
  data:
    - { path: ./data, class: State }
  translations:
    - en: Password manager for the whole family
      de: Passwortmanager für die ganze Familie
      es: Gestor de contraseñas para toda la familia
      fr: Gestionnaire de mots de passe pour toute la famille
    - en: Works with the Bitwarden apps for phones, computers and browsers. Passwords are encrypted on your devices, so the server never sees them.
      de: Funktioniert mit den Bitwarden-Apps für Handys, Computer und Browser. Passwörter werden auf deinen Geräten verschlüsselt, der Server sieht sie also nie.
      es: Funciona con las apps de Bitwarden para teléfonos, equipos y navegadores. Las contraseñas se cifran en tus dispositivos, así que el servidor nunca las ve.
      fr: Fonctionne avec les applis Bitwarden pour téléphones, ordinateurs et navigateurs. Les mots de passe sont chiffrés sur vos appareils, le serveur ne les voit donc jamais.
    - en: Vaultwarden requires HTTPS, so an IP address won't work. Unless you use your own domain, each device must resolve .local hostnames and trust Hearth's certificate.
      de: Vaultwarden braucht HTTPS, eine IP-Adresse funktioniert daher nicht. Ohne eigene Domain muss jedes Gerät .local-Hostnamen auflösen und dem Zertifikat von Hearth vertrauen.
      es: Vaultwarden requiere HTTPS, así que una dirección IP no sirve. Si no usas tu propio dominio, cada dispositivo debe resolver los nombres .local y confiar en el certificado de Hearth.
      fr: "Vaultwarden exige HTTPS : une adresse IP ne fonctionne donc pas. Sans votre propre domaine, chaque appareil doit résoudre les noms en .local et faire confiance au certificat de Hearth."
    - en: Bitwarden's apps update automatically and may stop working with an outdated server. Rolling back an update sets aside any passwords saved since the update.
      de: Die Apps von Bitwarden aktualisieren sich selbst und funktionieren mit einem alten Server eventuell nicht mehr. Machst du ein Update rückgängig, werden die seitdem gespeicherten Passwörter beiseitegelegt.
      es: Las apps de Bitwarden se actualizan solas y pueden dejar de funcionar con un servidor antiguo. Deshacer una actualización aparta las contraseñas guardadas desde entonces.
      fr: Les applis Bitwarden se mettent à jour toutes seules et peuvent cesser de fonctionner avec un ancien serveur. Annuler une mise à jour met de côté les mots de passe enregistrés depuis.
    - en: Anyone on your network can create an account until you disable sign-ups or make the app public. This doesn't give them access to anyone else's passwords.
      de: Alle in deinem Netzwerk können ein Konto anlegen, bis du die Registrierung ausschaltest oder die App öffentlich machst. Die Passwörter anderer sieht dadurch niemand.
      es: Cualquiera en tu red puede crear una cuenta hasta que desactives los registros o hagas pública la app. Nadie puede ver así las contraseñas de los demás.
      fr: Toute personne de votre réseau peut créer un compte tant que vous ne désactivez pas les inscriptions et que l’appli n’est pas publique. Personne ne voit ainsi les mots de passe des autres.
    - en: Allow sign-ups
      de: Registrierung erlauben
      es: Permitir registros
      fr: Autoriser les inscriptions
    - en: Turn this off once everyone in your household has an account.
      de: Schalte das aus, sobald alle in deinem Haushalt ein Konto haben.
      es: Desactívalo cuando todos en casa tengan una cuenta.
      fr: Désactivez cette option quand tout le foyer a un compte.
    - en: "Open the HTTPS URL and choose Create account. Without your own domain, install Hearth's certificate first. Write down your master password: it can't be reset."
      de: "Öffne die HTTPS-URL und wähle Konto erstellen. Ohne eigene Domain installiere zuerst das Zertifikat von Hearth. Schreibe dein Master-Passwort auf: Es lässt sich nicht zurücksetzen."
      es: "Abre la URL HTTPS y elige Crear cuenta. Si no tienes dominio propio, instala antes el certificado de Hearth. Anota tu contraseña maestra: no se puede restablecer."
      fr: "Ouvrez l’URL HTTPS et choisissez Créer un compte. Sans domaine personnel, installez d’abord le certificat de Hearth. Notez votre mot de passe principal : il ne peut pas être réinitialisé."
    - en: Sends invitations and alerts about sign-ins from new devices
      de: Verschickt Einladungen und meldet, wenn sich ein neues Gerät anmeldet
      es: Envía invitaciones y avisa cuando inicia sesión un dispositivo nuevo
      fr: Envoie des invitations et prévient quand un nouvel appareil se connecte
    - en: Passwords saved since then disappear from the server, and from each device when it next syncs. Export each vault first, and import the missing entries afterward. Anyone who has changed their master password since then needs the old one again.
      de: Seitdem gespeicherte Passwörter verschwinden vom Server und bei der nächsten Synchronisierung von jedem Gerät. Exportiere vorher jeden Tresor und importiere danach die fehlenden Einträge. Wer sein Master-Passwort seitdem geändert hat, braucht wieder das alte.
      es: Las contraseñas guardadas desde entonces desaparecen del servidor, y de cada dispositivo en su próxima sincronización. Exporta antes cada caja fuerte e importa después las entradas que falten. Quien haya cambiado su contraseña maestra desde entonces volverá a necesitar la anterior.
      fr: Les mots de passe enregistrés depuis disparaissent du serveur, puis de chaque appareil à sa prochaine synchronisation. Exportez d’abord chaque coffre, puis importez les entrées manquantes. Quiconque a changé son mot de passe principal depuis devra réutiliser l’ancien.
    - en: Keep sign-ups open while the app is public
      de: Registrierung offen lassen, solange die App öffentlich ist
      es: Mantener los registros abiertos mientras la app sea pública
      fr: Laisser les inscriptions ouvertes quand l’appli est publique
    - en: Anyone on the internet can then create an account.
      de: Dann können alle im Internet ein Konto anlegen.
      es: Así, cualquiera en internet puede crear una cuenta.
      fr: Tout le monde sur Internet peut alors créer un compte.
