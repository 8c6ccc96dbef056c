using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Protocols.Tests.Sync;
using MemoryReplica = Hhs.Model.Tests.Types.MemoryReplica;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Objects that somebody writes alone, before others see them: by the rules, and now and then against one.</summary>
/// <param name="key">Who makes them.</param>
/// <param name="random">Draws what does not matter.</param>
internal sealed class Draft(SecretKey key, Random random)
{
    private readonly ForeignObjects _judged = [];

    public SecretKey Key => key;

    /// <summary>Somebody else who writes.</summary>
    public SecretKey Other { get; } = SecretKey.Generate(new SeededRandom(random.Next()));

    public Random Random => random;

    /// <summary>The objects, each behind those that it observes.</summary>
    public List<MemoryReplica> Objects { get; } = [];

    /// <summary>All entries but the first of each object, in the order in which they were written.</summary>
    public List<(ContentHash Object, Entry Entry)> Entries { get; } = [];

    /// <summary>Those that were refused, and why.</summary>
    public Dictionary<ContentHash, Reject> Refused { get; } = [];

    /// <summary>An object; its seed makes it another one each time.</summary>
    public MemoryReplica Make(Literal.Map create)
    {
        var made = MemoryReplica.Of(create.With("seed", $"{random.Next()}"), foreign: _judged);
        _judged.Add(made.Replica.Id, made.Replica.Object!);
        Objects.Add(made);
        return made;
    }

    /// <summary>An entry that has to be admitted.</summary>
    /// <param name="on">The object.</param>
    /// <param name="payload">Its payload, not signed.</param>
    /// <param name="by">Who writes it; null for who made the object.</param>
    /// <param name="at">Its predecessors; null for all that is there.</param>
    public ContentHash Write(MemoryReplica on, Literal.Map payload, SecretKey? by = null, Position? at = null)
    {
        var judgement = Judge(on, payload, by, at, out var entry);
        if (judgement is not Judgement.Admitted) throw new InvalidOperationException($"not admitted: {judgement}");
        if (random.Next(2) == 0) WriteBeside(on);
        return entry.Hash;
    }

    /// <summary>An entry that has to be refused.</summary>
    public void Break(MemoryReplica on, Literal.Map payload, SecretKey? by = null, Position? at = null) =>
        Refused.Add(Judge(on, payload, by, at, out var entry) is Judgement.Refused(var why) ? entry.Hash : throw new InvalidOperationException($"not refused: {entry.Payload.GetType()}"), why);

    // Somebody else does something at the same time, that what comes then does not depend on.
    private void WriteBeside(MemoryReplica on)
    {
        if (on.Replica.Object is not (GuardedObject { Authority: null } or ReplicatedSet { Authority: null })) return;
        var at = on.Version(on.Log.HashOf(random.Next(on.Log.Count)));
        var entry = Operations.Entry(on.Replica, at, random, Other);
        if (on.Admit(entry) is Judgement.Admitted) Entries.Add((on.Replica.Id, entry));
    }

    private Judgement Judge(MemoryReplica on, Literal.Map payload, SecretKey? by, Position? at, out Entry entry)
    {
        var position = at ?? on.Log.Frontier;
        entry = Operations.Entry(on.Replica, Operations.Sign(on.Replica.Object!, payload, on.Version([.. position]), by ?? key), position);
        Entries.Add((on.Replica.Id, entry));
        var judgement = on.Admit(entry);
        _judged[on.Replica.Id] = on.Replica.Object!;   // another one once its rules are found
        return judgement;
    }
}
