import { type SyntheticEvent, useState } from "react";
import { api } from "./chat";

const AVATARS = [1, 2, 3, 4, 5, 6, 7, 8];
const SUGGESTED = 1 + Math.floor(Math.random() * AVATARS.length);

export function SignIn() {
  const [error, setError] = useState("");

  function signIn(event: SyntheticEvent<HTMLFormElement>) {
    event.preventDefault();
    api("session", Object.fromEntries(new FormData(event.currentTarget)))
      .then(() => location.reload(), ({ message }: Error) => setError(message));
  }

  return (
    <form className="sign-in" onSubmit={signIn}>
      <h1>Join the chat</h1>
      <label>
        Your name
        <input name="name" dir="auto" required maxLength={100} autoComplete="username" autoFocus />
      </label>
      <label>
        Password
        <input name="password" type="password" required minLength={8} autoComplete="current-password" />
        <small>If you are new, choose one with 8 characters or more.</small>
      </label>
      <fieldset>
        <legend>Your picture</legend>
        {AVATARS.map((n) => (
          <label key={n}>
            <input type="radio" name="avatar" value={n} defaultChecked={n === SUGGESTED} aria-label={`Picture ${n}`} />
            <img src={`/avatars/${n}.svg`} alt="" />
          </label>
        ))}
      </fieldset>
      {error && <p role="alert">{error}</p>}
      <button className="primary">Join</button>
    </form>
  );
}
