package signin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// google is the issuer of Google accounts, which anyone can create with any e-mail address.
const google = "https://accounts.google.com"

// claimSet has the claims of a token or of the userinfo endpoint.
type claimSet map[string]any

// text returns a claim that is a string, or "".
func (c claimSet) text(name string) string {
	value, _ := c[name].(string)
	return value
}

// list returns the strings in a claim that is a list or a single string.
func (c claimSet) list(name string) (values []string) {
	all, isList := c[name].([]any)
	if !isList {
		all = []any{c[name]}
	}

	for _, v := range all {
		if value, ok := v.(string); ok {
			values = append(values, value)
		}
	}
	return values
}

// emailVerified returns whether the issuer vouches for the address in email, and whether it says so at all.
func (c claimSet) emailVerified() (isVerified, isKnown bool) {
	switch c["email_verified"] { // some issuers send strings
	case true, "true":
		return true, true
	case false, "false":
		return false, true
	}
	isVerified = c["xms_edov"] == true // an optional claim of Entra ID: the tenant owns the address's domain
	return isVerified, isVerified
}

// personIn returns the person in valid claims. It does not check whether they may sign in: admit does.
func (i *Issuer) personIn(m *metadata, claims claimSet) (accounts.Person, error) {
	claim := i.cfg.UserClaim
	name := claims.text(claim)
	switch {
	case name == "":
		detail := claim + ": missing: want the user's name, or another claim in auth.oidc.user_claim"
		if i.cfg.Issuer == google {
			detail += ". With Google, set it to email, and restrict sign-in with auth.oidc.domains"
		}
		return accounts.Person{}, &refusal{"Your sign-in provider didn't send a username.", askAdmin, detail}
	case state.MayBeBot(name):
		return accounts.Person{}, &refusal{
			"Your username contains a colon, which Parley reserves for bots.", askAdmin,
			fmt.Sprintf("%s: user %.80q: names with a colon are reserved for bots", claim, name),
		}
	case i.cfg.SubjectClaim != "" && claims.text(i.cfg.SubjectClaim) == "":
		return accounts.Person{}, &refusal{
			"Your sign-in provider didn't send your account ID.", askAdmin,
			i.cfg.SubjectClaim + ": missing: want a string, or another claim in auth.oidc.subject_claim",
		}
	}

	subject := i.subjectIn(m, claims)
	p := accounts.Person{
		Issuer:          i.cfg.Issuer,
		Subject:         subject,
		Name:            userName(name),
		IsCaseSensitive: claim == "sub" || name == subject, // an opaque ID
		NeedsAccount:    i.cfg.Issuer == google && len(i.cfg.Domains) == 0,
	}
	return i.withAddress(p, claims), nil
}

// withAddress returns a person with the address in their claims, if the issuer vouches for it. Google does so only for
// the mailboxes that it hosts: any other address may have changed hands since Google verified it.
func (i *Issuer) withAddress(p accounts.Person, claims claimSet) accounts.Person {
	address := claims.text("email")
	isVerified, _ := claims.emailVerified()
	isHosted := claims.text("hd") != "" || strings.HasSuffix(address, "@gmail.com")
	if !isVerified || (i.cfg.Issuer == google && !isHosted) {
		return p
	}

	p.Address = address
	p.IsNameVerified = equalASCIIFold(address, claims.text(i.cfg.UserClaim))
	return p
}

// subjectIn returns the ID that a person has in all tokens of the issuer, or "". Usually that is sub.
func (i *Issuer) subjectIn(m *metadata, claims claimSet) string {
	switch {
	case i.cfg.SubjectClaim != "":
		return claims.text(i.cfg.SubjectClaim)
	case m.isEntraID(claims): // sub differs between applications
		return claims.text("oid")
	}
	return idTokenSubject(claims)
}

// isEntraID reports whether a token's claims come from Entra ID, whose URL differs between tenants and clouds.
func (m *metadata) isEntraID(claims claimSet) bool { return m.isPairwise && claims.text("oid") != "" }

// idTokenSubject returns the sub that the person's ID tokens and the userinfo endpoint have. In Okta's access tokens,
// sub is the login, which can be reassigned, and uid is the ID.
func idTokenSubject(claims claimSet) string {
	if strings.HasPrefix(claims.text("jti"), "AT.") && claims.text("cid") != "" && claims.text("uid") != "" {
		return claims.text("uid")
	}
	return claims.text("sub")
}

// checksEmail reports whether sign-in depends on the e-mail address.
func (i *Issuer) checksEmail() bool {
	return i.cfg.UserClaim == "email" || i.cfg.RequireVerifiedEmail || i.checksEmailDomain()
}

func (i *Issuer) checksEmailDomain() bool { return len(i.cfg.Domains) > 0 && i.cfg.Issuer != google }

// lacksClaims reports whether the userinfo endpoint may have claims that admit needs.
func (i *Issuer) lacksClaims(claims claimSet) bool {
	_, isKnown := claims.emailVerified()
	lacksEmail := i.checksEmail() && (!isKnown || claims.text("email") == "")
	lacksGroups := len(i.cfg.Groups) > 0 && claims[i.cfg.GroupsClaim] == nil
	return lacksEmail || lacksGroups
}

// admit returns a refusal unless the configuration lets the person in claims sign in.
func (i *Issuer) admit(claims claimSet) error {
	for _, check := range []func(claimSet) error{i.checkEmail, i.checkDomain, i.checkGroups} {
		if err := check(claims); err != nil {
			return err
		}
	}
	return nil
}

func (i *Issuer) checkEmail(claims claimSet) error {
	isVerified, isKnown := claims.emailVerified()
	switch {
	case isVerified || !i.checksEmail():
		return nil
	case isKnown:
		return &refusal{
			"Your email address isn't verified.", "Verify it with your sign-in provider, then try again.",
			"email_verified: false: want a verified address",
		}
	case i.cfg.RequireVerifiedEmail || i.checksEmailDomain():
		return &refusal{
			"Your sign-in provider didn't confirm your email address.", askAdmin,
			"email_verified: missing: want true, or xms_edov with Entra ID, " +
				"because of auth.oidc.require_verified_email or auth.oidc.domains",
		}
	}
	return nil
}

func (i *Issuer) checkDomain(claims claimSet) error {
	if len(i.cfg.Domains) == 0 {
		return nil
	}

	claim := "hd"
	domain := claims.text("hd") // only accounts that the organization manages have it
	if i.checksEmailDomain() {
		email := claims.text("email")
		claim = "email"
		domain = ""
		if at := strings.LastIndexByte(email, '@'); at >= 0 {
			domain = email[at+1:]
		}
	}

	if slices.ContainsFunc(i.cfg.Domains, func(allowed string) bool { return equalASCIIFold(allowed, domain) }) {
		return nil
	}
	return &refusal{
		"Your account isn't part of an organization that can use this server.",
		"Sign in with your work account, or send the details below to your Parley administrator.",
		fmt.Sprintf("%s: domain %.80q: want one of auth.oidc.domains", claim, domain),
	}
}

// equalASCIIFold is strings.EqualFold, except that the Kelvin sign and the long s do not pass for ASCII letters.
func equalASCIIFold(a, b string) bool { return len(a) == len(b) && strings.EqualFold(a, b) }

func (i *Issuer) checkGroups(claims claimSet) error {
	claim := i.cfg.GroupsClaim
	isAllowed := func(group string) bool { return slices.Contains(i.cfg.Groups, group) }
	if len(i.cfg.Groups) == 0 || slices.ContainsFunc(claims.list(claim), isAllowed) {
		return nil
	}

	detail := claim + ": want one of auth.oidc.groups"
	if elsewhere, _ := claims["_claim_names"].(map[string]any); elsewhere[claim] != nil {
		detail += ". The user has too many groups for a token: send only those assigned to the application"
	} else if claims[claim] == nil {
		detail += ". The provider sent none: check auth.oidc.scopes and auth.oidc.groups_claim"
	}
	return &refusal{
		"Your account isn't in a group that can use this server.",
		"Ask your Parley administrator for access, and include the details below.", detail,
	}
}
