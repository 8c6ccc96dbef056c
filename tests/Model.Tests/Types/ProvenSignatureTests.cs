using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.Types;

/// <summary>Signatures that are verified before their entries are judged: they may save time, and change no verdict.</summary>
public sealed class ProvenSignatureTests
{
    private readonly CapabilityScript _caps = new(CapabilityType.Ours, "s", Alice, Bob);

    private MemoryReplica Open()
    {
        var rules = new AuthorityRules(_caps.Object.Id.ToString(), new Dictionary<string, string> { ["put"] = "write" }, [], true);
        var box = MemoryReplica.Of(BoxType.Create(rules), BoxType.Registry, ForeignObjects.Of(_caps.Replica));
        _caps.Write(Creator, _caps.Grant(Alice, "write"));
        Admit(box, Entry.Make(((BoxType.Box)box.Replica.Object!).Sign(CapabilityPayloads.RefAdvance(_caps.Object.Id, _caps.Replica.Log.Frontier), box.Log.FrontierVersion, Creator), box.Log.Frontier));
        return box;
    }

    private static void Admit(MemoryReplica box, Entry entry) => Assert.IsType<Judgement.Admitted>(box.Admit(entry));

    private static Entry Put(MemoryReplica box, string text) => Entry.Make(
        ((BoxType.Box)box.Replica.Object!).Sign(Literal.Map.Of(("action", "put"), ("text", text)), box.Log.FrontierVersion, Alice), box.Log.Frontier);

    private static SignatureClaim ClaimOf(MemoryReplica box, Entry entry) => box.Replica.Object!.SignatureOf((Literal.Map)entry.Payload, entry.Header.PrevEntryHashes)!;

    [Fact]
    public void Bulk_verification_returns_only_the_valid_signatures()
    {
        var box = Open();
        var good = Enumerable.Range(0, 20).Select(i => Put(box, $"text {i}")).ToArray();
        var forged = Entry.Make(((Literal.Map)good[3].Payload).With("text", "forged"), box.Log.Frontier);
        var illegible = Entry.Make(((Literal.Map)good[4].Payload).With("signature", "?"), box.Log.Frontier);
        var claims = good.Append(forged).Append(illegible).Select(entry => ClaimOf(box, entry)).ToArray();
        Assert.Equal(claims[..20], SignatureClaim.Verify(claims));
        Assert.Equal(claims[..20], SignatureClaim.Verify(claims[..20]));
    }

    [Fact]
    public void A_preverified_signature_does_not_count_at_another_position_or_for_another_author()
    {
        var box = Open();
        var entry = Put(box, "once");
        var claim = ClaimOf(box, entry);
        box.Replica.Object!.Scope.VerifiedSignatures.Set(SignatureClaim.Verify([claim]));
        Assert.True(box.Replica.Object.Scope.VerifiedSignatures.Contains(claim.Payload, Alice.PublicKey, claim.Binding));
        Assert.False(box.Replica.Object.Scope.VerifiedSignatures.Contains(claim.Payload, Bob.PublicKey, claim.Binding));
        Assert.False(box.Replica.Object.Scope.VerifiedSignatures.Contains(claim.Payload, Alice.PublicKey, claim.Binding with { TypeId = null }));   // an original signs less
        Admit(box, entry);
        var again = Assert.IsType<Judgement.Refused>(box.Admit(Entry.Make(entry.Payload, box.Log.Frontier)));
        Assert.Equal(RejectCode.BadSignature, again.Why.Code);
    }

    [Fact]
    public void Admission_trusts_preverified_signatures_and_verifies_the_others()
    {
        var box = Open();
        var forged = Entry.Make(((Literal.Map)Put(box, "a").Payload).With("text", "b"), box.Log.Frontier);
        Assert.IsType<Judgement.Refused>(box.Admit(forged));
        box.Replica.Object!.Scope.VerifiedSignatures.Set([ClaimOf(box, forged)]);   // nobody does that: it shows that the place is looked at
        Admit(box, forged);
    }

    [Fact]
    public void An_entry_of_an_unknown_author_is_not_preverified_and_is_deferred()
    {
        var box = Open();
        var stranger = Hhs.Model.Identity.SecretKey.FromSeed(new byte[32]);
        var entry = Entry.Make(((BoxType.Box)box.Replica.Object!).Sign(Literal.Map.Of(("action", "nest"), ("element", BoxType.Create())), box.Log.FrontierVersion, stranger), box.Log.Frontier);
        Assert.Null(box.Replica.Object.SignatureOf((Literal.Map)entry.Payload, entry.Header.PrevEntryHashes));
        Assert.IsType<Judgement.Waiting>(box.Admit(entry));
    }
}
