import { useEffect, useState } from 'react';
import { useConnection } from '../../api/live';

/** Short interruptions are nobody's business. */
const PATIENCE = 3000;

/** Whether the server has not answered for a while. */
export function useAway(): boolean {
  const { isLive } = useConnection();
  const [isAway, setAway] = useState(false);
  useEffect(() => {
    if (isLive) return setAway(false);
    const timer = setTimeout(() => setAway(true), PATIENCE);
    return () => clearTimeout(timer);
  }, [isLive]);
  return isAway;
}
