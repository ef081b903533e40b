package client

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/time/rate"
)

const (
	// renewAfter is the part of a token's remaining life after which the client renews it.
	renewAfter = 0.75
	// tokenInterval is the average time between two calls of TokenFunc, whatever it returns. Up to
	// tokenBurst calls may follow each other at once, because the first token may be old.
	tokenInterval = 3 * time.Second
	tokenBurst    = 2
)

func newTokenLimiter() *rate.Limiter { return rate.NewLimiter(rate.Every(tokenInterval), tokenBurst) }

// currentToken returns the token to connect with, and asks TokenFunc if there is none.
func (c *Client) currentToken(ctx context.Context) (string, error) {
	if c.opts.TokenFunc == nil {
		return c.opts.Token, nil
	}
	c.mu.Lock()
	token := c.token
	c.mu.Unlock()
	if token != "" {
		return token, nil
	}
	token, err := c.newToken(ctx)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.token = token
	return token, nil
}

// newToken calls TokenFunc, after a wait if it was called too often.
func (c *Client) newToken(ctx context.Context) (string, error) {
	err := c.tokenLimiter.Wait(ctx)
	if err != nil {
		return "", fmt.Errorf("waiting for the next token: %w", err)
	}
	token, err := c.opts.TokenFunc(ctx)
	if err != nil {
		return "", fmt.Errorf("getting a token: %w", err)
	}
	return strings.TrimSpace(token), nil // files and responses often end with a newline
}

// A renewal is an attempt to give a gateway a new token.
type renewal struct {
	done chan struct{} // closed when err is set
	err  error
}

// planRenewal renews the connection's token before it expires. If all attempts fail, the gateway
// closes the connection, and the client reconnects with a new token. The caller holds the client's
// lock.
func (cn *conn) planRenewal() {
	cn.renewalDue.stop()
	if !cn.expires.IsZero() && cn.c.err == nil && !cn.hasEnded() {
		wait := max(time.Duration(float64(time.Until(cn.expires))*renewAfter), tokenInterval)
		cn.renewalDue = cn.c.after(wait, cn.renew)
	}
}

// renew starts a renewal and plans the next one. They run one at a time, so that the newest token
// counts. The caller holds the client's lock.
func (cn *conn) renew() {
	c, last, r := cn.c, cn.renewal, &renewal{done: make(chan struct{})}
	cn.renewal = r
	c.tasks.Go(func() {
		defer close(r.done)
		if last != nil {
			<-last.done
		}
		if r.err = c.sendNewToken(cn); r.err != nil {
			c.opts.Logger.Info("token renewal failed", "gateway", cn.gateway, "conn", cn.id, "error", r.err)
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		cn.planRenewal()
		c.renewalLost = c.renewalLost || errors.Is(r.err, errLost)
		c.repeatLostRenewal()
	})
}

// repeatLostRenewal renews the token of the newest connection, which has an older one than
// TokenFunc has returned. The lost one may have been of another member. The caller holds the lock.
func (c *Client) repeatLostRenewal() {
	cn := c.newest()
	if c.renewalLost && cn != nil && c.err == nil {
		c.renewalLost = false
		cn.renew()
	}
}

// sendNewToken gets a token and sends it to the gateway.
func (c *Client) sendNewToken(cn *conn) error {
	token, err := c.newToken(c.ctx)
	if err != nil {
		return err
	}
	payload, err := json.Marshal(map[string]string{"token": token})
	if err != nil {
		return fmt.Errorf("encoding a token: %w", err)
	}
	answered := make(chan answer, 1)
	c.mu.Lock()
	if cn.hasEnded() || c.err != nil {
		c.mu.Unlock()
		return errLost
	}
	cn.request("auth", payload, func(a answer) { answered <- a })
	c.mu.Unlock()
	select {
	case a := <-answered:
		if isOtherMember(a.err) {
			c.reconnectWith(token, cn)
			return ErrMemberChanged
		}
		if a.err != nil {
			return fmt.Errorf("sending a token: %w", a.err)
		}
	case <-c.ctx.Done():
		return context.Cause(c.ctx)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.token, cn.expires = token, cn.expiry(token)
	return nil
}

// expiry returns when a token expires according to the gateway, but as a time of this machine,
// whose clock may be wrong. It returns zero if the expiry is unknown.
func (cn *conn) expiry(token string) time.Time {
	t := expiry(token)
	if t.IsZero() {
		return t
	}
	return t.Add(-cn.clockAhead)
}

// expiry returns when a JWT expires, or zero for tokens of unknown expiry.
func expiry(token string) time.Time {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return time.Time{}
	}
	claims, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil {
		return time.Time{}
	}
	var c struct {
		Exp float64 `json:"exp"`
	}
	if json.Unmarshal(claims, &c) != nil || c.Exp <= 0 || c.Exp > 1<<40 {
		return time.Time{}
	}
	return time.UnixMilli(int64(c.Exp * 1000))
}
