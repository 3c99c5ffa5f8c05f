import type { Translation } from '../translation';

export const approvals: Translation['approvals'] = {
  keeps: (minutes, count) =>
    `Pendant ${minutes} minutes, inutile de le retaper pour ${count} autres approbations au plus.`,
  kept: (count) =>
    count === 1
      ? 'Le mot de passe saisi vaut pour cette approbation, et pour aucune autre.'
      : `Le mot de passe saisi vaut pour cette approbation et ${count - 1} de plus.`,
  forget: 'L’oublier maintenant',
  erasingAsks: 'Un effacement le demande toujours.',
  preparing:
    'Hearth prépare cela et vous demandera ici votre approbation. Si vous fermez, elle vous attend sur l’Accueil.',
  relay: 'Laisser un relais prêter son adresse publique à votre maison',
  ipv6: 'Laisser Internet joindre votre maison par IPv6',
  unseenDisk:
    'Les applis et les partages peuvent recevoir tout ce qui est sur un disque que Hearth ne voit pas pour le moment.',
  unseenBackups:
    'Toutes les données, avec les comptes et leurs mots de passe, sont sauvegardées sur un disque que Hearth ne voit pas pour le moment.',
  titles: {
    Container: (name) => `Donner à ${name} des droits spéciaux sur le serveur`,
    Folder: (name) => `Laisser les applis et les partages utiliser le dossier existant ${name}`,
    Exposure: (name) => `Mettre ${name} sur Internet`,
    RemoteAccess: () => 'Laisser des appareils joindre votre maison depuis l’extérieur',
    BackupSpace: (name) => `Recevoir les sauvegardes de ${name} par Internet`,
    Import: (name) => `Laisser Hearth lire ${name} pour le transférer`,
  },
};
