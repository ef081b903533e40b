import { signToken } from "@starling/client/backend";
import { currentUser } from "@/lib/session";

export async function GET(): Promise<Response> {
  const user = await currentUser();
  if (!user) return new Response(null, { status: 401 });
  const token = await signToken(process.env.TOKEN_SECRET, { sub: user.id, info: { name: user.name } });
  return new Response(token, { headers: { "Cache-Control": "no-store" } });
}
