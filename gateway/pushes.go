package gateway

import (
	"fmt"
	"net/http"
	"time"

	"github.com/starling-realtime/starling/gateway/base/dependency"
	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/chat/push"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
)

// openPush reads the Secrets of the push services.
func (out *credentials) openPush(c Config) (err error) {
	if c.Push == nil {
		return nil
	}
	if web := c.Push.Web; web != nil {
		if out.push.WebKey, err = openSecret(out, c, web.KeySecretRef, push.ParseWebKey); err != nil {
			return fmt.Errorf("spec.push.web.keySecretRef: %w", err)
		}
	}
	if fcm := c.Push.FCM; fcm != nil {
		if out.push.FCM, err = openSecret(out, c, fcm.ServiceAccountSecretRef, push.ParseServiceAccount); err != nil {
			return fmt.Errorf("spec.push.fcm.serviceAccountSecretRef: %w", err)
		}
	}
	if apns := c.Push.APNs; apns != nil {
		if out.push.APNsKey, err = openSecret(out, c, apns.KeySecretRef, push.ParseAPNsKey); err != nil {
			return fmt.Errorf("spec.push.apns.keySecretRef: %w", err)
		}
	}
	if expo := c.Push.Expo; expo != nil && expo.AccessTokenSecretRef != nil {
		if out.push.ExpoToken, err = openSecret(out, c, *expo.AccessTokenSecretRef, push.ParseExpoToken); err != nil {
			return fmt.Errorf("spec.push.expo.accessTokenSecretRef: %w", err)
		}
	}
	return nil
}

// newPushes returns nil if there is no database.
func (b *builder) newPushes() *push.Pushes {
	if b.db == nil {
		return nil
	}
	return push.New(push.Options{
		Settings: b.cfg.Push, Credentials: b.access.push, DB: b.db, ValidFrom: b.renewals.ValidFrom,
		Roots: b.access.roots, Transport: b.transport, Now: time.Now, Logger: b.clientLog, Registerer: b.registry,
	})
}

func (b *builder) watchPushes() {
	for _, s := range b.pushes.Services() {
		b.dependencies.Add(dependency.Dependency{
			Name: "push." + s.Name, Reason: "PushFailing", Problem: "pushes to " + s.Name + " fail", Optional: true,
			Failure: s.Failure,
			// Only one gateway sends, so a difference from the others must not hold a rollout.
			IsBlip: func() bool { return true },
		})
	}
}

// removeDevice serves a device that has signed out, and so has no token. Its ID is the credential.
// The path is that of the WebSocket, because every proxy passes that on.
func (g *Gateway) removeDevice(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Access-Control-Allow-Origin", "*")
	ctx := fair.For(r.Context(), g.proxies.Client(r).String())
	if _, refusal := g.pushes.Remove(ctx, "", r.URL.Query().Get("removeDevice")); refusal != nil {
		httpapi.ProblemOf(refusal).Write(w)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}
