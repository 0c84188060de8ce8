package issuertest

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"

	"github.com/golang-jwt/jwt/v5"
)

// Script makes the provider answer like another product.
type Script struct {
	// IDToken has changes to the claims of ID tokens. A nil value removes a claim.
	IDToken map[string]any
	// UserInfo is the answer of the userinfo endpoint, for any token.
	UserInfo map[string]any
	// UserInfoStatus makes that endpoint fail with an HTTP status instead.
	UserInfoStatus int
}

// Follow applies a script to all later requests.
func (p *Provider) Follow(s Script) { p.script.Store(&s) }

// SetPairwise makes the provider announce only pairwise subjects, as Entra ID does.
func (p *Provider) SetPairwise() { p.isPairwise.Store(true) }

// UserInfoRequests returns how often the userinfo endpoint was asked.
func (p *Provider) UserInfoRequests() int { return int(p.userInfoRequests.Load()) }

// serveScripted answers a request as the script says, or else like next.
func (p *Provider) serveScripted(w http.ResponseWriter, r *http.Request, next http.Handler) {
	isUserInfo := r.URL.Path == "/userinfo"
	if isUserInfo {
		p.userInfoRequests.Add(1)
	}

	switch s := p.script.Load(); {
	case s != nil && isUserInfo && s.UserInfoStatus != 0:
		w.WriteHeader(s.UserInfoStatus)
	case s != nil && isUserInfo && s.UserInfo != nil:
		writeJSON(w, s.UserInfo)
	case s != nil && r.URL.Path == "/oauth/token":
		original := httptest.NewRecorder()
		next.ServeHTTP(original, r)
		tokens, err := p.changeIDToken(original.Body.Bytes(), s.IDToken)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		writeJSON(w, tokens)
	case p.isPairwise.Load() && r.URL.Path == "/.well-known/openid-configuration":
		original := httptest.NewRecorder()
		next.ServeHTTP(original, r)
		var metadata map[string]any
		if err := json.Unmarshal(original.Body.Bytes(), &metadata); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		metadata["subject_types_supported"] = []string{"pairwise"}
		writeJSON(w, metadata)
	default:
		next.ServeHTTP(w, r)
	}
}

// changeIDToken returns an answer of the token endpoint with other claims in its ID token.
func (p *Provider) changeIDToken(answer []byte, changes map[string]any) (tokens map[string]any, err error) {
	if err := json.Unmarshal(answer, &tokens); err != nil {
		return nil, err
	}
	text, _ := tokens["id_token"].(string)
	claims := jwt.MapClaims{}
	if _, _, err := jwt.NewParser().ParseUnverified(text, claims); err != nil {
		return nil, err
	}
	tokens["id_token"], err = p.sign(claims, changes)
	return tokens, err
}

// sign returns a token with the changed claims, signed with the provider's current key.
func (p *Provider) sign(claims jwt.MapClaims, changes map[string]any) (string, error) {
	maps.Copy(claims, changes)
	maps.DeleteFunc(claims, func(_ string, value any) bool { return value == nil })
	k := p.keys.get()
	token := jwt.NewWithClaims(k.method, claims)
	token.Header["kid"] = k.id
	return token.SignedString(k.private)
}

func writeJSON(w http.ResponseWriter, value map[string]any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(value)
}
