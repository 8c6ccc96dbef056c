using System.Text;
using System.Text.Json;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Model.Tests.Types;

/// <summary>Signed operations of the original's types, by the newest rule set and by the first.</summary>
public sealed class OriginalSignatureTests
{
    private static readonly JsonElement Root = Vector.File("rules-of-today.json");
    private static readonly SecretKey Admin = SecretKey.FromSeed(Convert.FromHexString(Root.GetProperty("identities")[0].Text("seedHex")));

    // What is on the way to a nested object decides; what is in the log does not.
    private static ObjectScope ScopeOf(RuleSet rules, IEnumerable<string> path)
    {
        var scope = new ObjectScope(ContentHash.Of("root"u8), new(), new MemoryReplica(ContentHash.Of("root"u8)), TypeRegistry.BuiltIn, NoForeignObjects.Instance) { Rules = rules };
        foreach (string child in path) scope = scope.Child(ContentHash.Parse(child));
        return scope;
    }

    [Fact]
    public void A_signature_covers_the_predecessors_and_the_nesting_path_as_in_TypeScript()
    {
        foreach (var v in Root.GetProperty("signing").EnumerateArray())
        {
            var scope = ScopeOf(RuleSet.Newest, v.GetProperty("scope").EnumerateArray().Select(level => level.Text("elmt")));
            var preds = Position.Of([.. v.Texts("preds").Select(hash => ContentHash.Parse(hash))]);
            var payload = (Literal.Map)v.GetProperty("payload").AsLiteral();
            Assert.Equal(v.Text("message"), Encoding.UTF8.GetString(TypeScriptSignature.MessageOf(payload, scope.Rules, scope, preds)));
            Assert.Equal(payload, TypeScriptSignature.Sign(payload.Without("signature"), Admin, scope, preds));
            Assert.True(TypeScriptSignature.TryVerify(payload, Admin.PublicKey, scope, preds, out _));
            var claim = TypeScriptSignature.ClaimOf(payload, Admin.PublicKey, scope, preds);
            Assert.Equal([claim], SignatureClaim.Verify([claim]));

            var elsewhere = Position.Of(ContentHash.Of("elsewhere"u8));
            Assert.False(TypeScriptSignature.TryVerify(payload, Admin.PublicKey, scope, elsewhere, out var why));
            Assert.Equal(RejectCode.BadSignature, why.Code);
            Assert.False(TypeScriptSignature.TryVerify(payload, Admin.PublicKey, scope.Child(ContentHash.Of("child"u8)), preds, out _));
            Assert.False(TypeScriptSignature.TryVerify(payload, Admin.PublicKey, RuleSet.D3c0937, scope, preds, out _));
            Assert.False(TypeScriptSignature.TryVerify(SignedPayload.Sign(payload, Admin), Admin.PublicKey, scope, preds, out why));
            Assert.Equal(RejectCode.OtherVersion, why.Code);   // whoever sent it is honest
        }
    }

    [Fact]
    public void The_oldest_TypeScript_rules_sign_only_the_payload()
    {
        var scope = ScopeOf(RuleSet.D3c0937, []);
        var signed = TypeScriptSignature.Sign(Literal.Map.Of(("action", "add"), ("element", "e")), Admin, scope, Position.Empty);
        Assert.Equal(SignedPayload.Sign(Literal.Map.Of(("action", "add"), ("element", "e")), Admin), signed);
        Assert.True(TypeScriptSignature.TryVerify(signed, Admin.PublicKey, scope, Position.Of(ContentHash.Of("anywhere"u8)), out _));
    }

    [Fact]
    public void Only_the_newest_TypeScript_rules_refuse_a_weak_signature_that_fits_any_message()
    {
        byte[] one = [1, .. new byte[31]];
        var weak = new PublicKey("ed25519", one);
        var payload = Literal.Map.Of((SignedPayload.Author, weak.KeyId.ToString()), (SignedPayload.Signature, Convert.ToBase64String([.. one, .. new byte[32]])));
        var at = Position.Of(ContentHash.Of("at"u8));
        foreach (var rules in RuleSet.TypeScriptVersions)
        {
            var scope = ScopeOf(rules, []);
            Assert.Equal(!rules.RefusesWeakSignatures, TypeScriptSignature.TryVerify(payload, weak, scope, at, out var why));
            Assert.Equal(rules.RefusesWeakSignatures ? RejectCode.BadSignature : default, why.Code);
            Assert.Equal(rules.RefusesWeakSignatures ? 0 : 1, SignatureClaim.Verify([TypeScriptSignature.ClaimOf(payload, weak, scope, at)]).Count);
        }
    }

    [Fact]
    public void The_newest_TypeScript_rules_verify_an_entry_without_predecessors_but_never_sign_one()
    {
        var scope = ScopeOf(RuleSet.Newest, []);
        Assert.Throws<ArgumentException>(() => TypeScriptSignature.Sign(Literal.Map.Empty, Admin, scope, Position.Empty));
        var authored = Literal.Map.Of((SignedPayload.Author, Admin.KeyId.ToString()));
        string signature = Convert.ToBase64String(Admin.Sign(TypeScriptSignature.MessageOf(authored, scope.Rules, scope, Position.Empty)));
        Assert.True(TypeScriptSignature.TryVerify(authored.With(SignedPayload.Signature, signature), Admin.PublicKey, scope, Position.Empty, out _));
    }

    [Fact]
    public void A_preverified_signature_counts_only_for_the_same_rule_set_and_position()
    {
        var scope = ScopeOf(RuleSet.Newest, []);
        var at = Position.Of(ContentHash.Of("at"u8));
        var payload = TypeScriptSignature.Sign(Literal.Map.Empty, Admin, scope, at).With("forged", true);
        scope.VerifiedSignatures.Set([TypeScriptSignature.ClaimOf(payload, Admin.PublicKey, scope, at)]);   // nobody does that: it shows that the place is looked at
        Assert.True(TypeScriptSignature.TryVerify(payload, Admin.PublicKey, scope, at, out _));
        Assert.False(TypeScriptSignature.TryVerify(payload, Admin.PublicKey, RuleSet.D3c0937, scope, at, out _));
        Assert.False(TypeScriptSignature.TryVerify(payload, Admin.PublicKey, scope, Position.Of(scope.Id), out _));
    }
}
