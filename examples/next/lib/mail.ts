import { createTransport } from "nodemailer";

/** Sends an e-mail through the server in SMTP_URL. Without one, it prints it. */
export async function sendMail(to: string, subject: string, text: string): Promise<void> {
  const { SMTP_URL, MAIL_FROM = "market@example.com" } = process.env;
  if (SMTP_URL) await createTransport(SMTP_URL).sendMail({ from: MAIL_FROM, to, subject, text });
  else console.log("E-mail:", { to, subject, text });
}
