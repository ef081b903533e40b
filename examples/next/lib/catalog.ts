// Sample data. Your app has these in its database.

export interface User { id: string; name: string; email: string }
export interface Listing { id: string; title: string; picture: string; text: string; price: number; seller: User }

const ann = { id: "ann", name: "Ann", email: "ann@example.com" };
const ben = { id: "ben", name: "Ben", email: "ben@example.com" };
const cleo = { id: "cleo", name: "Cleo", email: "cleo@example.com" };

export const users: User[] = [ann, ben, cleo];

export const listings: Listing[] = [
  { id: "bike", title: "City bike", picture: "🚲", text: "Seven gears, and new brakes.", price: 180, seller: ann },
  { id: "guitar", title: "Guitar", picture: "🎸", text: "Hardly played. With a case.", price: 240, seller: ben },
  { id: "camera", title: "Film camera", picture: "📷", text: "With a 50 mm lens.", price: 95, seller: cleo },
];

export const findUser = (id: unknown): User | undefined => users.find((user) => user.id === id);
export const findListing = (id: unknown): Listing | undefined => listings.find((listing) => listing.id === id);
