import type { Translation } from '../translation';
import { de } from './numbers';

export const disk: Translation['disk'] = {
  title: 'Ce qui occupe l’espace',
  what: 'Tailles',
  measure: 'Mesurer',
  again: 'Mesurer à nouveau',
  measuring: 'Mesure en cours',
  free: (free, total) => `Il reste ${free} sur ${total}.`,
  freeable: (size) => `Les copies et les applis retirées occupent ${size}, que vous pouvez libérer.`,
  byPerson: (sizes) => `Par personne : ${sizes}.`,
  atLeast: (size) => `au moins ${size}`,
  columns: { name: 'Quoi', size: 'Taille', remedy: 'Pour faire de la place' },
  kinds: {
    AppData: { title: (name) => `Données ${de(name)}`, remedy: 'Supprimer des fichiers dans l’appli, ou la retirer' },
    Snapshots: { title: (name) => `Copies ${de(name)} faites avant les mises à jour`, remedy: 'Supprimer des copies' },
    RemovedApp: {
      title: (name) => `Données de l’appli retirée ${name}`,
      remedy: 'La récupérer, puis la retirer avec ses données',
    },
    BackupCopy: {
      title: (name) => `Copie ${de(name)} pour les sauvegardes`,
      remedy: 'La prochaine sauvegarde la supprime si la place manque',
    },
    Folder: {
      title: (name) => `Dossier ${name}`,
      remedy: 'S’y connecter, supprimer des fichiers et vider sa corbeille',
    },
  },
  other: 'Le système, les programmes des applis et Hearth',
  showAll: 'Afficher toutes les tailles',
};
