using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>What our capability type does otherwise than the original's, and what both do.</summary>
public sealed class CapabilityTests
{
    [Fact]
    public void In_the_TypeScript_permissions_type_anybody_can_restore_a_revoked_grant_by_replaying_its_payload()
    {
        var caps = new CapabilityScript(CapabilityType.Original, "s", Bob);
        var grant = caps.Make(Creator, caps.Grant(Bob, "write"));
        caps.Replica.Admit(grant);
        caps.Write(Creator, caps.Revoke(Bob, "write"));
        Assert.False(caps.Holds(Bob, "write"));

        var replayed = Entry.Make(grant.Payload, caps.Replica.Log.Frontier);   // no key needed
        Assert.IsType<Judgement.Admitted>(caps.Replica.Admit(replayed));
        Assert.True(caps.Holds(Bob, "write"));
    }

    [Fact]
    public void In_the_native_permissions_type_a_revoked_grant_cannot_be_replayed()
    {
        var caps = new CapabilityScript(CapabilityType.Ours, "s", Bob);
        var grant = caps.Make(Creator, caps.Grant(Bob, "write"));
        caps.Replica.Admit(grant);
        caps.Write(Creator, caps.Revoke(Bob, "write"));

        var replayed = Entry.Make(grant.Payload, caps.Replica.Log.Frontier);
        var refused = Assert.IsType<Judgement.Refused>(caps.Replica.Admit(replayed));
        Assert.Equal(RejectCode.BadSignature, refused.Why.Code);
        Assert.False(caps.Holds(Bob, "write"));
        caps.Write(Creator, caps.Grant(Bob, "write"));   // an honest second grant is another signature
        Assert.True(caps.Holds(Bob, "write"));
    }

    [Fact]
    public void In_the_native_permissions_type_a_signed_operation_is_refused_in_another_object()
    {
        var one = new CapabilityScript(CapabilityType.Ours, "one");
        var other = new CapabilityScript(CapabilityType.Ours, "other");
        var add = one.Make(Creator, CapabilityPayloads.AddIdentity(Bob.PublicKey));
        var moved = Entry.Make(add.Payload, other.Replica.Log.Frontier);
        Assert.IsType<Judgement.Refused>(other.Replica.Admit(moved));
        Assert.IsType<Judgement.Admitted>(one.Replica.Admit(add));
    }

    [Fact]
    public void The_capability_name_creator_is_reserved_and_holding_it_gives_no_management_rights()
    {
        Assert.Throws<ArgumentException>(() => CapabilityPayloads.CreateCap("creator", "creator"));
        Assert.Throws<ArgumentException>(() => CapabilityPayloads.Create(CapabilityType.Ours, "s", [Creator.PublicKey], new Dictionary<string, string[]> { ["creator"] = [] }));
        // One that a peer defines nevertheless is taken, as the original takes it, and its holders manage nothing.
        var caps = new CapabilityScript(CapabilityType.Ours, "s", Bob);
        caps.Write(Creator, CapabilityPayloads.CreateCap("x", "creator").With("capName", "creator"));
        caps.Write(Creator, caps.Grant(Bob, "creator"));
        Assert.IsType<Judgement.Refused>(caps.Replica.Admit(caps.Make(Bob, caps.Grant(Bob, "write"))));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Only_the_TypeScript_permissions_type_admits_a_revoke_whose_grantee_is_not_a_key_id(bool isOurs)
    {
        var caps = new CapabilityScript(isOurs ? CapabilityType.Ours : CapabilityType.Original);
        var revoke = caps.Make(Creator, caps.Revoke(Bob, "write").With("grantee", "b:" + Bob.KeyId));
        Assert.Equal(!isOurs, caps.Replica.Admit(revoke) is Judgement.Admitted);
    }

    [Fact]
    public void A_capability_named_like_a_JavaScript_property_has_no_managers_in_the_TypeScript_permissions_type()
    {
        var caps = new CapabilityScript(CapabilityType.Original, "s", Alice, Bob);
        caps.Write(Creator, caps.Grant(Alice, "admin"));
        caps.Write(Creator, CapabilityPayloads.CreateCap("toString", "admin"));
        Assert.IsType<Judgement.Refused>(caps.Replica.Admit(caps.Make(Alice, caps.Grant(Bob, "toString"))));
        caps.Write(Creator, caps.Grant(Bob, "toString"));
        Assert.True(caps.Holds(Bob, "toString"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_entry_whose_author_is_not_enrolled_in_its_history_is_refused_even_after_the_author_enrols(bool isOurs)
    {
        var caps = new CapabilityScript(isOurs ? CapabilityType.Ours : CapabilityType.Original);
        var root = caps.Replica.Replica.Id;
        Entry[] early = [caps.Make(Bob, caps.Revoke(Alice, "write")), caps.Make(Bob, CapabilityPayloads.AddIdentity(Alice.PublicKey)), caps.Make(Bob, caps.Delete("write"))];
        Assert.All(early, entry => Assert.IsType<Judgement.Refused>(caps.Replica.Admit(entry)));
        caps.Write(Creator, CapabilityPayloads.AddIdentity(Bob.PublicKey), root);
        caps.Write(Creator, caps.Grant(Bob, "admin"));
        Assert.All(early, entry => Assert.IsType<Judgement.Refused>(caps.Replica.Admit(entry)));
        caps.Write(Bob, caps.Revoke(Alice, "write"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_grant_made_before_its_author_is_revoked_stays_valid_and_a_concurrent_grant_is_void(bool isOurs)
    {
        var caps = new CapabilityScript(isOurs ? CapabilityType.Ours : CapabilityType.Original, "s", Alice, Bob, Carol);
        caps.Write(Creator, caps.Grant(Alice, "admin"));
        var before = caps.Write(Alice, caps.Grant(Bob, "write"));
        var revoke = caps.Write(Creator, caps.Revoke(Alice, "admin"));
        var concurrent = caps.Write(Alice, caps.Grant(Carol, "write", before), before);
        Assert.True(caps.Holds(Bob, "write", revoke, concurrent));
        Assert.False(caps.Holds(Carol, "write", revoke, concurrent));
        Assert.True(caps.Holds(Carol, "write", concurrent));
    }

    [Fact]
    public void Only_in_the_native_permissions_type_does_deleting_a_capability_void_its_concurrent_uses()
    {
        var caps = new CapabilityScript(CapabilityType.Ours, "s", Alice, Bob);
        var grant = caps.Write(Creator, caps.Grant(Alice, "admin"));
        var deletion = caps.Write(Creator, caps.Delete("admin"));
        var use = caps.Write(Alice, caps.Grant(Bob, "write", grant), grant);
        Assert.True(caps.Holds(Bob, "write", use));
        Assert.False(caps.Object.View(caps.Replica.Version(use), caps.Replica.Version(use, deletion)).HasCapability(Bob.KeyId.ToString(), "write"));

        // The original's: the grant outlives the deletion that it was concurrent with.
        var original = new CapabilityScript(CapabilityType.Original, "s", Alice, Bob);
        grant = original.Write(Creator, original.Grant(Alice, "admin"));
        deletion = original.Write(Creator, original.Delete("admin"));
        use = original.Write(Alice, original.Grant(Bob, "write", grant), grant);
        Assert.True(original.Holds(Bob, "write", use, deletion));
    }

    [Fact]
    public void In_the_native_permissions_type_deleting_a_capability_does_not_remove_a_concurrent_recreation()
    {
        var caps = new CapabilityScript(CapabilityType.Ours, "s", Bob);
        var start = caps.Replica.Log.Frontier[0];
        var first = caps.Write(Creator, caps.Delete("write", start), start);
        // A different predecessor makes it another entry: the same deletion by somebody who did not know the first.
        var aside = caps.Write(Creator, CapabilityPayloads.AddIdentity(Carol.PublicKey), start);
        var second = caps.Write(Creator, caps.Delete("write", aside), aside);
        var again = caps.Write(Creator, CapabilityPayloads.CreateCap("write", "admin"), first);
        Assert.Equal([again], caps.Object.View(caps.Replica.Version(again, second)).SurvivingOrigins("write"));
    }

    [Fact]
    public void A_recreated_capability_restores_no_old_grant_and_uses_its_new_managers()
    {
        var caps = new CapabilityScript(CapabilityType.Ours, "s", Alice, Bob);
        caps.Write(Creator, caps.Grant(Alice, "admin"));
        caps.Write(Alice, caps.Grant(Bob, "write"));
        caps.Write(Creator, caps.Delete("write"));
        caps.Write(Creator, CapabilityPayloads.CreateCap("write", "creator"));
        Assert.False(caps.Holds(Bob, "write"));
        Assert.Equal(["creator"], caps.Now.ManagedBy("write"));
        Assert.IsType<Judgement.Refused>(caps.Replica.Admit(caps.Make(Alice, caps.Grant(Bob, "write"))));
        caps.Write(Creator, caps.Grant(Bob, "write"));
        Assert.True(caps.Holds(Bob, "write"));
    }

    [Fact]
    public void In_the_native_permissions_type_concurrent_creations_of_a_capability_merge_their_managers()
    {
        var caps = new CapabilityScript(CapabilityType.Ours, "s", Alice, Bob);
        var start = caps.Write(Creator, caps.Grant(Alice, "write"));
        var one = caps.Write(Creator, CapabilityPayloads.CreateCap("mod", "admin"), start);
        var other = caps.Write(Creator, CapabilityPayloads.CreateCap("mod", "write"), start);
        Assert.Equal(["admin", "write"], caps.Object.View(caps.Replica.Version(one, other)).ManagedBy("mod"));
        caps.Write(Alice, caps.Grant(Bob, "mod"));
        Assert.True(caps.Holds(Bob, "mod"));
    }

    [Fact]
    public void A_delta_lists_permission_changes_including_the_holders_of_a_deleted_capability()
    {
        var caps = new CapabilityScript(CapabilityType.Ours, "s", Alice);
        caps.Write(Creator, caps.Grant(Alice, "write"));
        var start = caps.Replica.Log.FrontierVersion;
        caps.Write(Creator, caps.Delete("write"));
        caps.Write(Creator, CapabilityPayloads.AddIdentity(Bob.PublicKey));
        caps.Write(Creator, caps.Grant(Bob, "admin"));
        var delta = caps.Object.Delta(start, caps.Replica.Log.FrontierVersion);
        Assert.Equal([Bob.KeyId.ToString()], delta.IdentitiesAdded);
        Assert.Equal(["write"], delta.Deleted);
        Assert.Equal([("admin", Bob.KeyId.ToString())], delta.Granted);
        Assert.Equal([("write", Alice.KeyId.ToString())], delta.Revoked);
        Assert.Equal(start.Tips.ToArray(), delta.RevisionBound.Tips.ToArray());
        Assert.True(caps.Object.Delta(start, start).IsEmpty);
    }

    [Fact]
    public void Permissions_can_be_read_after_reopening_without_loading_operation_payloads()
    {
        var caps = new CapabilityScript(CapabilityType.Ours, "s", Alice, Bob);
        caps.Write(Creator, caps.Grant(Alice, "admin"));
        caps.Write(Alice, caps.Grant(Bob, "write"));
        var log = caps.Replica.Log;
        var reopened = Replica.Reopen(caps.Object.Id, Enumerable.Range(0, log.Count).Select(i => (log.HeaderOf(i), log.TagsOf(i))),
            new OnlyCreate(caps.Replica.PayloadOf(caps.Object.Id)), TypeRegistry.BuiltIn);
        var view = ((ReplicatedCapabilities)reopened.Object!).View(reopened.Log.FrontierVersion);
        Assert.True(view.HasCapability(Bob.KeyId.ToString(), "write"));
        Assert.Equal([Bob.KeyId.ToString()], view.Holders("write"));
        Assert.True(((ReplicatedCapabilities)reopened.Object!).TryGetKey(Bob.KeyId.ToString(), out var key));
        Assert.Equal(Bob.PublicKey, key);
    }

    private sealed class OnlyCreate(Literal.Map create) : IPayloadSource
    {
        public Literal.Map PayloadOf(Hhs.Model.Hashing.ContentHash entry) => entry == Entry.Make(create, Position.Empty).Hash ? create : throw new InvalidOperationException("a payload was read");
    }
}
