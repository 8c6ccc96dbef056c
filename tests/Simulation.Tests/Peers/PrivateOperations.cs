using System.Runtime.CompilerServices;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>What somebody can say in a private object.</summary>
internal static class PrivateOperations
{
    private static readonly ConditionalWeakTable<PrivateObject, Dictionary<string, MemberView>> Sides = [];
    private static readonly ConditionalWeakTable<PrivateObject, Dictionary<string, Keyring>> Keys = [];

    /// <summary>What a replica says to whoever has a secret.</summary>
    public static MemberView SideOf(PrivateObject obj, MemberSecret own)
    {
        var sides = Sides.GetOrCreateValue(obj);
        return sides.TryGetValue(own.Id, out var known) ? known : sides[own.Id] = new(obj, own);
    }

    /// <summary>The keys that a replica gives to whoever has a secret.</summary>
    public static Keyring KeysOf(PrivateObject obj, MemberSecret own)
    {
        var all = Keys.GetOrCreateValue(obj);
        var keys = all.TryGetValue(own.Id, out var known) ? known : all[own.Id] = new(obj, own);
        keys.CatchUp();
        return keys;
    }

    /// <summary>The payload of an entry that says something to members, as their programs write it; null if he reads nothing there.</summary>
    public static Literal.Map? Said(PrivateObject obj, MemberSecret own, DagVersion at, Random random) =>
        SideOf(obj, own).At(at) is var (said, shown) && shown.Tips.Length > 0 ? SideOf(obj, own).Entries(RandomOperations.Next(said, shown, random), [], () => at).First() : null;

    /// <summary>Something in the form of an entry, by anybody.</summary>
    public static Literal.Map Next(PrivateObject obj, Random random, SecretKey author)
    {
        var payload = Literal.Map.Of(("action", "seal"), ("salt", Name(random)));
        if (random.Next(3) == 0) payload = payload.With("need", new Literal.Array(Name(random)));
        if (random.Next(3) == 0) payload = payload.With("keys", Literal.Map.Of(("epoch", Name(random)), ("carries", Literal.Map.Of((Name(random), Name(random))))));
        if (random.Next(3) == 0) return payload.With("content", Literal.Map.Of(("epoch", Name(random)), ("text", Convert.ToBase64String(new byte[48]))));
        var person = new MemberSecret(author);
        var owner = obj.Owners.Keys.First();
        AccessChange[] all = [new AccessChange.GrantRight(person.Id, Right.Write), new AccessChange.Takes(owner, Right.Read), new AccessChange.UndoEntry(obj.Id), new AccessChange.Closes(person.Id), new AccessChange.Strikes(DeviceRevocation.Create(person, owner))];
        return payload.With("change", new Literal.Array([.. all.Where(_ => random.Next(2) == 0).Select(change => (Literal)change.ToLiteral())]));
    }

    /// <summary>Whatever stands for a hash.</summary>
    public static string Name(Random random) => ContentHash.Of(BitConverter.GetBytes(random.Next())).ToString();
}
