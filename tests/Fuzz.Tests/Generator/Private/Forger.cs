using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The hostile users' modified app. It has all their secrets, and signs any entry without checking it.</summary>
internal sealed class Forger(PrivateHistory history, IEnumerable<MemberSecret> keys)
{
    private readonly Keyring _keyring = new(history.Outer, [.. keys]);

    /// <summary>The hostile users' own keys, and the links that they have used.</summary>
    public List<MemberSecret> Keys { get; } = [.. keys];

    public HashSet<(MemberSecret Device, MemberSecret Link)> LinkUses { get; } = [];

    /// <summary>True after the removal. An unused invitation would rightly admit its holder, so the removed users get none.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>Runs a write that needs a link's secret. If it adds an entry, that secret counts as used.</summary>
    public void UseLink(MemberSecret device, MemberSecret link, Action write)
    {
        bool isNew = !Keys.Contains(link);
        if (isNew && IsRemoved) return;
        int before = history.Log.Count;
        write();
        if (history.Log.Count == before) return;
        LinkUses.Add((device, link));
        if (isNew) Keys.Add(link);
    }

    /// <summary>Returns the seed of an epoch, or null if the hostile secrets together do not open it.</summary>
    public byte[]? SeedOf(ContentHash epoch)
    {
        _keyring.Add(Keys);
        _keyring.CatchUp();
        return _keyring.SeedOf(epoch);
    }

    public bool Write(MemberSecret author, Position on, ContentHash salt, params (string, Literal)[] parts)
    {
        var payload = Literal.Map.Of([("action", "seal"), ("salt", salt.ToString()), .. parts]);
        return history.Offer(BoundSignature.Sign(payload, author.Signing, history.Outer.Scope, PrivateType.Id, on), on);
    }

    public static (string, Literal) PartOf(params IEnumerable<AccessChange> changes) =>
        ("change", new Literal.Array([.. changes.Take(PrivateEntry.ChangesMax).Select(change => (Literal)change.ToLiteral())]));

    public static Step Step(MemberSecret author, string text, Action<PrivateHistory, Position, Dice> write) =>
        Generator.Step.Of($"{author.Name()} {text}", write) with { Forger = author };
}
