using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>An entry of a ruled space's decrypted log. A run has one instance for each entry.</summary>
internal sealed class TownEntry(ContentHash hash, int number, string author, Literal.Map payload, TownEntry[] previous, Rank rank)
{
    public ContentHash Hash => hash;

    /// <summary>Its number in the oracle of rights, which has the encrypted log.</summary>
    public int Number => number;

    /// <summary>The id of the key that has signed it.</summary>
    public string Author => author;

    public Literal.Map Payload => payload;

    public TownEntry[] Previous => previous;

    public Rank Rank => rank;

    /// <summary>Null for a revocation, which has no contents.</summary>
    public string? Action { get; } = payload.Text("action");

    /// <summary>The entry with its ancestors.</summary>
    public HashSet<TownEntry> History => field ??= [this, .. previous.SelectMany(entry => entry.History)];

    /// <summary>Whether it can change the state, and so has a verdict that matters.</summary>
    public bool IsWrite => Action is not (null or "create" or "seal");

    public bool IsConcurrentWith(TownEntry other) => !History.Contains(other) && !other.History.Contains(this);

    public override string ToString() => $"{Action ?? "revocation"} {hash.Short}";
}
