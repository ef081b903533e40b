import { IconButton } from "@starling/ui";
import type { Loss } from "../../shared/api";
import { api } from "../state/chat";
import { reloadDirectory, useDirectory } from "../state/directory";

const dismiss = ({ channel }: Loss) => api("rooms/dismiss", { channel }).then(reloadDirectory, console.warn);

/** Says why rooms have vanished from the list, until the person has seen that. */
export function Losses() {
  const { losses } = useDirectory();
  return (
    <div role="status">
      {losses.map((loss) => (
        <p key={loss.channel} className="loss">
          <span>
            {loss.isDeleted ? "The owner deleted " : "You were removed from "}
            <bdi>{loss.name}</bdi>
          </span>
          <IconButton icon="close" label="Dismiss" onClick={() => void dismiss(loss)} />
        </p>
      ))}
    </div>
  );
}
