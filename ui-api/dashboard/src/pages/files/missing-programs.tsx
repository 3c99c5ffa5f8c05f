import { isMember } from '../../api/role';
import { t } from '../../texts/texts';
import { Command } from '../../ui/command';

const texts = t.files.missingPrograms;

/** Says why some photos or films have no picture. `names` are Debian's packages. */
export function MissingPrograms({ names }: { names: string[] }) {
  if (names.length === 0) return null;
  return (
    <div className="files-notice" role="note">
      <p className="small soft">
        {texts.cause} {isMember() ? texts.askAdmin(names.join(', ')) : texts.install}
      </p>
      {!isMember() && <Command>{`sudo apt install ${names.join(' ')}`}</Command>}
    </div>
  );
}
